import type { DeployedProject } from "../../../client/cluster/deployed-cluster";
import { BlankMaster, NotDeployed } from "../../../client/cluster/not-deployed";
import * as machineStack from "../../../cli/deploy/machines/machine-stack";
import { restore } from "../../../cli/commands/restore";
import { recordChange } from "../../../client/cluster/releases/record";
import { makeSnapshot } from "../../../client/cluster/volumes/snapshots";
import { progress } from "../../../client/terminal/print";
import { usersOf, withLateStop } from "../../../client/cluster/volumes/volume-users";
import { rule } from "./safety-rules";

jest.mock("../../../cli/deploy/machines/machine-stack");
jest.mock("../../../client/cluster/volumes/snapshots");
jest.mock("../../../client/cluster/volumes/volume-data");
jest.mock("../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../support/free-volumes"),
);
jest.mock("../../../client/cluster/volumes/volume-users");
jest.mock("../../../client/cluster/replicas", () => ({
  declaredReplicas: async () => [],
  isStopped: () => false,
}));
jest.mock("../../../client/cluster/service-control");
jest.mock("../../../client/cluster/releases/record");
jest.mock("../../../client/terminal/print");
jest.mock("../../../client/terraform/stack-runner", () => ({
  StackRunner: { open: () => ({ withEnvironment: () => ({}) }) },
}));

/** Restores a volume whose disk `vol-1` Terraform replaces by `vol-2`, and returns the state of its service. */
async function restoreDisk({ kept = true, migration = undefined as string | undefined, error = "" } = {}) {
  const db = { disk: "vol-1", runs: true, snapshots: [] as string[] };
  const cluster = async () => {
    const disk = { id: db.disk, address: "aws_ebs_volume.a", kept };
    return { migration, volumes: [{ cluster: "shop", name: "db", disk }] };
  };
  jest.mocked(usersOf).mockResolvedValue(["postgres"]);
  jest.mocked(makeSnapshot).mockImplementation(async (_, { id }) => {
    rule("a snapshot is of the present disk", id === db.disk);
    rule("no service is down for a snapshot", db.runs);
    if (error) throw new Error(error);
    return `snap-${db.snapshots.push(id)}`;
  });
  jest
    .mocked(withLateStop)
    .mockImplementation((_cluster, _services, _volumes, change) =>
      change(async () => void (db.runs = false)).finally(() => (db.runs = true)),
    );
  jest.mocked(machineStack.applyPreservingMachines).mockImplementation(async (_folder, _options, options) => {
    await options?.before?.();
    rule("no service runs while its disk is replaced", !db.runs);
    db.disk = "vol-2";
  });
  await restore({ cluster } as unknown as DeployedProject, "db", "snap-1", { accept: !kept });
  return db;
}

describe("a restore from a snapshot", () => {
  const RESTORED = { disk: "vol-2", runs: true, snapshots: [] };

  it("saves the old disk, and the newest snapshot is of the restored one", async () => {
    expect(await restoreDisk()).toEqual({ ...RESTORED, snapshots: ["vol-1", "vol-2"] });
    expect(recordChange).toHaveBeenCalledWith(expect.anything(), {
      action: "restore",
      names: ["postgres"],
      detail: "db snap-1",
    });
  });

  it("goes on if these snapshots fail, and asks for a backup", async () => {
    expect(await restoreDisk({ error: "throttled" })).toEqual(RESTORED);
    expect(progress).toHaveBeenCalledWith(expect.stringMatching(/^throttled;.* replaced data.* backup db$/));
  });

  it.each([
    ["due", "restore with it, and then upgrade"],
    ["unfinished", "take it out of your program for that deploy"],
  ])("is refused with another way while the migration is %s", async (migration, fix) => {
    await expect(restoreDisk({ migration })).rejects.toThrow(fix);
  });

  it("makes no snapshot of a disk with deleteOnRemoval", async () => {
    expect(await restoreDisk({ kept: false })).toEqual(RESTORED);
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
