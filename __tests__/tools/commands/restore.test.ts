import type { DeployedProject } from "../../../tools/cluster-client/deployed-cluster";
import * as machineStack from "../../../tools/deploy/machines/machine-stack";
import { restore } from "../../../tools/commands/restore";
import { makeSnapshot } from "../../../tools/cluster-client/volumes/snapshots";
import { startUsers, stopUsers, usersOf } from "../../../tools/cluster-client/volumes/volume-users";

jest.mock("../../../tools/deploy/machines/machine-stack");
jest.mock("../../../tools/cluster-client/volumes/snapshots");
jest.mock("../../../tools/cluster-client/volumes/volume-data");
jest.mock("../../../tools/cluster-client/volumes/volume-users");
jest.mock("../../../tools/cluster-client/service-control");
jest.mock("../../../tools/terminal/print");
jest.mock("../../../tools/terraform/stack-runner", () => ({
  StackRunner: { open: () => ({ withEnvironment: () => ({}) }) },
}));

const VOLUME = {
  cluster: "shop",
  name: "db",
  disk: { id: "vol-1", address: "aws_ebs_volume.a", kept: true },
};
const PROJECT = { cluster: () => Promise.resolve({ volumes: [VOLUME] }) } as unknown as DeployedProject;

describe("a restore from a snapshot", () => {
  it.each([
    ["saves most of the old disk before it stops the service", () => Promise.resolve("snap-2")],
    ["goes on if that snapshot fails", () => Promise.reject(new Error("throttled"))],
  ])("%s", async (_, snapshot) => {
    const steps: string[] = [];
    const step = (name: string) => () => Promise.resolve(void steps.push(name));
    jest.mocked(usersOf).mockReturnValue(["postgres"]);
    jest.mocked(makeSnapshot).mockImplementation(() => snapshot().finally(step("snapshot")));
    jest.mocked(stopUsers).mockImplementation(step("stop"));
    jest.mocked(startUsers).mockImplementation(step("start"));
    jest.mocked(machineStack.applyKeepingMachines).mockImplementation(async (_folder, _options, options) => {
      await options?.before?.();
      steps.push("apply");
    });

    await restore(PROJECT, "db", "snap-1", {});

    expect(steps).toEqual(["snapshot", "stop", "apply", "start"]);
  });
});
