import type { DeployedCluster } from "../../../tools/cluster-client/deployed-cluster";
import { onEach } from "../../../tools/cluster-client/ssh/run";
import { carryFolders } from "../../../tools/cluster-client/volumes/carry-folders";
import { askVolumes, type SeenVolume } from "../../../tools/cluster-client/volumes/volume-states";
import { stopUsers } from "../../../tools/cluster-client/volumes/volume-users";

jest.mock("node:fs", () => ({
  ...jest.requireActual<object>("node:fs"),
  mkdirSync: jest.fn(),
  writeFileSync: jest.fn(),
}));
jest.mock("../../../tools/cluster-client/ssh/run");
jest.mock("../../../tools/cluster-client/volumes/volume-states");
jest.mock("../../../tools/cluster-client/volumes/volume-lock", () =>
  jest.requireActual("../../support/free-volumes"),
);
jest.mock("../../../tools/cluster-client/volumes/volume-users");
jest.mock("../../../tools/terminal/print");

test("an agent's tasks move before its databases stop, as their successors may need them", async () => {
  const cluster = { masters: ["192.0.2.1"] } as unknown as DeployedCluster;
  const volumes = ["users", "orders"].map((name) => ({ name, host: "192.0.2.7", seen: { state: "ok" } }));
  jest
    .mocked(askVolumes)
    .mockResolvedValueOnce(volumes as SeenVolume[])
    .mockResolvedValue([]);
  jest.mocked(onEach).mockResolvedValue([{ host: "", status: 0, stdout: "10.0.16.4\n", stderr: "" }]);
  jest.mocked(stopUsers).mockRejectedValue(new Error("stopped here"));

  await expect(
    carryFolders({
      cluster: async () => cluster,
      machines: [],
      acceptLoss: false,
      replace: async (_, before) => before?.(),
    }),
  ).rejects.toThrow("stopped here");

  const onMaster = jest.mocked(onEach).mock.calls.filter(([, [host]]) => host === "192.0.2.1");
  expect(onMaster.map(([, , command]) => command)).toEqual([
    expect.stringContaining("relieve-agent 10.0.16.4"),
    expect.stringContaining("reuse-agent 10.0.16.4"),
  ]);
});
