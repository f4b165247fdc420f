import { START_VARIABLE } from "../../../../lib/contracts/container-spec";
import type { TaskInfo } from "../../../../lib/contracts/definition-format";
import { OneRun } from "../../../../cli/commands/run/one-run";
import { runImage } from "../../../../cli/commands/run/run-image";

jest.mock("../../../../client/cluster/run-once", () => ({
  ...jest.requireActual<object>("../../../../client/cluster/run-once"),
  launchingMaster: jest.fn(),
}));
jest.mock("../../../../cli/commands/run/one-run");

async function variablesOfRun(variables: Record<string, string>) {
  await runImage({} as never, { image: "postgres:17", command: ["psql"], cpus: 1, memory: 64, variables });
  return (jest.mocked(OneRun).mock.lastCall?.[2] as { definition: TaskInfo }).definition.command?.environment
    ?.variables;
}

it("passes the variables of an image as secrets, which Mesos does not show", async () => {
  expect((await variablesOfRun({ PGPASSWORD: "canary", EMPTY: "" }))?.slice(0, 2)).toEqual([
    { name: "PGPASSWORD", type: "SECRET", secret: { type: "VALUE", value: { data: btoa("canary") } } },
    { name: "EMPTY", value: "" },
  ]);
});

it("gives an image the seccomp filter", async () => {
  expect(await variablesOfRun({})).toContainEqual({ name: START_VARIABLE, value: '{"seccomp":true}' });
});
