import { resourcesOf } from "../../../cli/deploy/summary/changes";
import { MesosJob, MesosTask } from "../../../lib";
import { declaredReplicas } from "../../../client/cluster/replicas";
import { restartReplicas } from "../../../client/cluster/restart-replicas";
import { followersOf, followingJobs, restartFollowers } from "../../../cli/deploy/pull/followers";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import { progress } from "../../../client/terminal/print";
import { importedCluster } from "../../support/stacks";
import { synthesized } from "./summary/plans";

jest.mock("../../../client/cluster/replicas", () => ({
  ...jest.requireActual<object>("../../../client/cluster/replicas"),
  declaredReplicas: jest.fn(),
}));
jest.mock("../../../client/cluster/restart-replicas");
jest.mock("../../../client/terminal/print");

const cluster = {} as never;

beforeEach(() => {
  const follows = { db: [], cache: [], proxy: ["web"], web: ["db"] };
  const replicas = Object.entries(follows).map(([service, names]) => ({
    service,
    unit: "active",
    mesos: [{}],
    restarts_with: names,
  }));
  jest.mocked(declaredReplicas).mockResolvedValue(replicas as never);
});

test.each([
  [["db"], ["web", "proxy"]],
  [["db", "web"], ["proxy"]],
  [["cache"], []],
])("a pull of %j restarts %j", async (pulled, restarted) => {
  jest.mocked(restartReplicas).mockReset().mockResolvedValue([]);

  await restartFollowers(await followersOf(cluster, pulled));

  expect(jest.mocked(restartReplicas).mock.calls.map(([, service]) => service)).toEqual(restarted);
});

it("skips a service that the deploy has removed", async () => {
  const followers = await followersOf(cluster, ["db"]);
  const left = (await declaredReplicas(cluster)).filter(({ service }) => service !== "web");
  jest.mocked(declaredReplicas).mockResolvedValue(left);
  jest.mocked(restartReplicas).mockReset().mockResolvedValue([]);

  await restartFollowers(followers);

  expect(jest.mocked(restartReplicas).mock.calls.map(([, service]) => service)).toEqual(["proxy"]);
});

it("fails at a service that stays unhealthy, and names those that are left", async () => {
  jest.mocked(restartReplicas).mockResolvedValue(undefined);

  await expect(restartFollowers(await followersOf(cluster, ["db"]))).rejects.toThrow(
    "web did not become healthy",
  );
  expect(progress).toHaveBeenCalledWith(expect.stringContaining("restart web proxy"));
});

test.each([
  ["before any restart", -5, -5, ["web", "proxy"]],
  ["between the restarts", 5, -5, ["proxy"]],
  ["at its end", 5, 9, []],
])("the pull after one that was interrupted %s restarts the rest", async (_, web, proxy, rest) => {
  const pulledAt = Date.UTC(2026, 11, 24, 3) / 1000;
  const replica = (service: string, after: number, ...names: string[]) => ({
    service,
    restarts_with: names,
    mesos: [{ task: `${service}-1-20261224030000`, declared: true, started: pulledAt + after }],
  });
  const replicas = [replica("db", 60), replica("web", web, "db"), replica("proxy", proxy, "web")];
  jest.mocked(declaredReplicas).mockResolvedValue(replicas as never);
  const repaired = { name: "db", generation: 20261225000000 };

  expect((await followersOf(cluster, [], [repaired as never])).services).toEqual(rest);
});

test("a pull repeats the jobs that run on deploy and follow it, also through a service", () => {
  const template = synthesized((stack) => {
    const common = { cluster: importedCluster(stack), image: "app:1" };
    const after = (name: string) => ({ ...common, startAfterTasks: [name], restartWith: [name] });
    new MesosTask(stack, "Db", { ...common, taskName: "db" });
    new MesosTask(stack, "Web", { ...after("db"), taskName: "web" });
    new MesosJob(stack, "Warm", { ...after("web"), jobName: "warm" });
    new MesosJob(stack, "Manual", { ...after("db"), jobName: "manual", runOnDeploy: false });
    new MesosJob(stack, "Other", { ...common, jobName: "other" });
  });
  const { services, jobs } = tasksOf(resourcesOf(template));
  const repeated = (...pulled: string[]) =>
    followingJobs([...services, ...jobs], pulled).map(({ name }) => name);

  expect([repeated("db"), repeated("db", "warm"), repeated("other")]).toEqual([["warm"], [], []]);
});
