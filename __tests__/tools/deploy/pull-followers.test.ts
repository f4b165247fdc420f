import { declaredReplicas } from "../../../tools/cluster-client/replicas";
import { restartReplicas } from "../../../tools/cluster-client/restart-replicas";
import { followersOf, restartFollowers } from "../../../tools/deploy/pull/followers";
import { progress } from "../../../tools/terminal/print";

jest.mock("../../../tools/cluster-client/replicas", () => ({
  ...jest.requireActual<object>("../../../tools/cluster-client/replicas"),
  declaredReplicas: jest.fn(),
}));
jest.mock("../../../tools/cluster-client/restart-replicas");
jest.mock("../../../tools/terminal/print");

const cluster = {} as never;

beforeEach(() => {
  const follows = { db: [], cache: [], proxy: ["web"], web: ["db"] };
  const replicas = Object.entries(follows).map(([service, names]) => ({
    service,
    unit: "active",
    mesos: [{}],
    restarts_with: names,
  }));
  jest.mocked(declaredReplicas).mockReturnValue(replicas as never);
});

test.each([
  [["db"], ["web", "proxy"]],
  [["db", "web"], ["proxy"]],
  [["cache"], []],
])("a pull of %j restarts %j", async (pulled, restarted) => {
  jest.mocked(restartReplicas).mockReset().mockResolvedValue([]);

  await restartFollowers(followersOf(cluster, pulled));

  expect(jest.mocked(restartReplicas).mock.calls.map(([, service]) => service)).toEqual(restarted);
});

it("skips a service that the deploy has removed", async () => {
  const followers = followersOf(cluster, ["db"]);
  const left = declaredReplicas(cluster).filter(({ service }) => service !== "web");
  jest.mocked(declaredReplicas).mockReturnValue(left);
  jest.mocked(restartReplicas).mockReset().mockResolvedValue([]);

  await restartFollowers(followers);

  expect(jest.mocked(restartReplicas).mock.calls.map(([, service]) => service)).toEqual(["proxy"]);
});

it("fails at a service that stays unhealthy, and names those that are left", async () => {
  jest.mocked(restartReplicas).mockResolvedValue(undefined);

  await expect(restartFollowers(followersOf(cluster, ["db"]))).rejects.toThrow("web did not become healthy");
  expect(progress).toHaveBeenCalledWith(expect.stringContaining("restart web proxy"));
});
