import { exists } from "../../../lib/contracts/existence";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { onEach } from "../../../client/cluster/ssh/run";
import { carryFolders } from "../../../client/cluster/volumes/carry-folders";
import { queryVolumes, type SeenVolume } from "../../../client/cluster/volumes/volume-states";
import { stopUsers, usersOf } from "../../../client/cluster/volumes/volume-users";
import { answerRequests } from "../../support/fake-launcher";

jest.mock("../../../client/cluster/launcher/sessions");
jest.mock("node:fs", () => ({
  ...jest.requireActual<object>("node:fs"),
  mkdirSync: jest.fn(),
  writeFileSync: jest.fn(),
}));
jest.mock("../../../client/cluster/ssh/run");
jest.mock("../../../lib/contracts/existence");
jest.mock("../../../client/cluster/volumes/volume-states");
jest.mock("../../../client/cluster/volumes/volume-lock", () =>
  jest.requireActual("../../support/free-volumes"),
);
jest.mock("../../../client/cluster/volumes/volume-users");
jest.mock("../../../client/terminal/print");

const cluster = { masters: ["192.0.2.1"] } as unknown as DeployedCluster;
const volumes = ["users", "orders"].map((name) => ({ name, host: "192.0.2.7", seen: { state: "ok" } }));

beforeEach(() => {
  answerRequests(() => undefined);
  jest.mocked(exists).mockReturnValue(false);
  jest.mocked(usersOf).mockResolvedValue(["db", "mailer"]);
});

test("an agent's tasks move before its databases stop, as their successors may need them", async () => {
  jest
    .mocked(queryVolumes)
    .mockResolvedValueOnce(volumes as SeenVolume[])
    .mockResolvedValue([]);
  jest.mocked(onEach).mockResolvedValue([{ host: "", status: 0, stdout: "10.0.16.4\n", stderr: "" }]);
  const agent = { hasTasks: true, takesTasks: true };
  answerRequests((request, { address }) => {
    if (address !== "10.0.16.4") return;
    if (request === "relieve-agent") agent.hasTasks = agent.takesTasks = false;
    if (request === "reuse-agent") agent.takesTasks = true;
  });
  jest.mocked(stopUsers).mockImplementation(async () => {
    expect(agent).toEqual({ hasTasks: false, takesTasks: true });
    throw new Error("stopped here");
  });

  await expect(
    carryFolders({
      cluster: async () => cluster,
      machines: [],
      acceptLoss: false,
      replace: async (_, before) => before?.(),
    }),
  ).rejects.toThrow("stopped here");
});
