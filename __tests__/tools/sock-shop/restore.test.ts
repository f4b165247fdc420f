import type { DeployedProject } from "../../../tools/sock-shop/deployed-project";
import * as machineStack from "../../../tools/sock-shop/renew/machine-stack";
import { restore } from "../../../tools/sock-shop/volumes/restore";
import { makeSnapshot } from "../../../tools/sock-shop/volumes/snapshots";
import { startUsers, stopUsers, usersOf } from "../../../tools/sock-shop/volumes/volume-users";

jest.mock("../../../tools/sock-shop/renew/machine-stack");
jest.mock("../../../tools/sock-shop/volumes/snapshots");
jest.mock("../../../tools/sock-shop/volumes/volume-data");
jest.mock("../../../tools/sock-shop/volumes/volume-users");
jest.mock("../../../tools/sock-shop/start");
jest.mock("../../../tools/sock-shop/stack-folder", () => ({
  StackFolder: class {
    withEnvironment = () => ({ read: () => Promise.resolve("") });
  },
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
