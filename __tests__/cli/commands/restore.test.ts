import type { DeployedProject } from "../../../client/cluster/deployed-cluster";
import { BlankMaster, NotDeployed } from "../../../client/cluster/not-deployed";
import * as machineStack from "../../../cli/deploy/machines/machine-stack";
import { restore } from "../../../cli/commands/restore";
import { recordChange } from "../../../client/cluster/releases/record";
import { makeSnapshot } from "../../../client/cluster/volumes/snapshots";
import { progress } from "../../../client/terminal/print";
import { usersOf, withLateStop } from "../../../client/cluster/volumes/volume-users";

jest.mock("../../../cli/deploy/machines/machine-stack");
jest.mock("../../../client/cluster/volumes/snapshots");
jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../support/free-volumes"),
);
jest.mock("../../../client/cluster/volumes/volume-users");
jest.mock("../../../client/cluster/service-control");
jest.mock("../../../client/cluster/releases/record");
jest.mock("../../../client/terminal/print");
jest.mock("../../../client/terraform/stack-runner", () => ({
  StackRunner: { open: () => ({ withEnvironment: () => ({}) }) },
}));

/** Restores a volume whose disk `vol-1` Terraform replaces by `vol-2`, and returns the steps. */
async function stepsOfRestore(
  snapshot: () => Promise<string>,
  kept = true,
  migration?: string,
): Promise<string[]> {
  const steps: string[] = [];
  const step = (name: string) => () => Promise.resolve(void steps.push(name));
  const cluster = () => {
    const disk = { id: steps.includes("apply") ? "vol-2" : "vol-1", address: "aws_ebs_volume.a", kept };
    return Promise.resolve({ migration, volumes: [{ cluster: "shop", name: "db", disk }] });
  };
  jest.mocked(usersOf).mockResolvedValue(["postgres"]);
  jest.mocked(makeSnapshot).mockImplementation((_, { id }) => snapshot().finally(step(`snapshot of ${id}`)));
  jest
    .mocked(withLateStop)
    .mockImplementation((_cluster, _services, _volumes, change) =>
      change(step("stop")).finally(step("start")),
    );
  jest.mocked(machineStack.applyKeepingMachines).mockImplementation(async (_folder, _options, options) => {
    await options?.before?.();
    steps.push("apply");
  });
  await restore({ cluster } as unknown as DeployedProject, "db", "snap-1", { accept: !kept });
  return steps;
}

describe("a restore from a snapshot", () => {
  const STEPS = ["snapshot of vol-1", "stop", "apply", "start", "snapshot of vol-2"];

  it("saves the old disk before it stops the service, and the restored one last", async () => {
    expect(await stepsOfRestore(() => Promise.resolve("snap-2"))).toEqual(STEPS);
    expect(recordChange).toHaveBeenCalledWith(expect.anything(), {
      action: "restore",
      names: ["postgres"],
      detail: "db snap-1",
    });
  });

  it("goes on if these snapshots fail, and asks for a backup", async () => {
    expect(await stepsOfRestore(() => Promise.reject(new Error("throttled")))).toEqual(STEPS);
    expect(progress).toHaveBeenCalledWith(
      expect.stringMatching(/^throttled; .* replaced data, .* backup db$/),
    );
  });

  it.each([
    ["due", "restore with it, and then upgrade"],
    ["unfinished", "take it out of your program for that deploy"],
  ])("is refused with another way while the migration is %s", async (migration, fix) => {
    await expect(stepsOfRestore(() => Promise.resolve("snap-2"), true, migration)).rejects.toThrow(fix);
  });

  it("makes no snapshot of a disk with deleteOnRemoval", async () => {
    expect(await stepsOfRestore(() => Promise.resolve("snap-2"), false)).toEqual(["stop", "apply", "start"]);
  });
});

it.each([new NotDeployed("deploy first"), new BlankMaster("run: npx cdktf-mesos recover")])(
  "advises recover once after: %s",
  async (error) => {
    jest.mocked(usersOf).mockRejectedValue(error);
    const project = { cluster: () => Promise.resolve({ volumes: [{ name: "db" }] }) };
    await expect(restore(project as unknown as DeployedProject, "db", undefined, {})).rejects.toBe(error);
    expect(error.message.match(/recover/g)).toHaveLength(1);
  },
);
