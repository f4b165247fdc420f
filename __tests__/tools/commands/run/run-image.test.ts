import type { TaskInfo } from "../../../../lib/contracts/definition-format";
import { OneRun } from "../../../../tools/commands/run/one-run";
import { runImage } from "../../../../tools/commands/run/run-image";

jest.mock("../../../../tools/commands/run/one-run");

it("passes the variables of an image as secrets, which Mesos does not show", async () => {
  const variables = { PGPASSWORD: "canary", EMPTY: "" };

  await runImage({} as never, { image: "postgres:17", command: ["psql"], cpus: 1, memory: 64, variables });

  const task = jest.mocked(OneRun).mock.calls[0]?.[3] as TaskInfo;
  expect(task.command?.environment?.variables?.slice(0, 2)).toEqual([
    { name: "PGPASSWORD", type: "SECRET", secret: { type: "VALUE", value: { data: btoa("canary") } } },
    { name: "EMPTY", value: "" },
  ]);
});
