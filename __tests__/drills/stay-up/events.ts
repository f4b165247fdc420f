import { eventually } from "../../../simulation/aws/account/eventually";
import type { Fault } from "../../../simulation/rehearsal/mesos/faults";
import { LAUNCHER } from "../../simulation/rehearsal/shipped-launcher";
import type { Drill } from "../harness";
import { copyOf } from "./copy";
import { isWell } from "./declared-state";
import { alive } from "./live-copies";
import { type Service, service } from "./service";
import type { Changes, StayUpCluster } from "./stay-up-cluster";

/** Something that happens to a cluster, and its immediate result. The cluster's check verifies the final state. */
export interface Row extends Drill<StayUpCluster> {
  /**
   * Whether several masters play a part of their own in it. The others are played on one only.
   *
   * @default false
   */
  readonly ofMasters?: boolean;
  /** With these, it gets a cluster of its own. */
  readonly changes?: Changes;
}

/** Long enough for what fails to be tried once or more. */
const FAILING_SEC = 8;

const WEB = service("web");

/** Cuts the power of all masters, and has them boot. What they launched goes on. */
async function loseAllMasters(cluster: StayUpCluster): Promise<void> {
  const { masters } = cluster.nodes;
  await Promise.all(masters.map((address) => cluster.nodes.cutPower(address)));
  await Promise.all(masters.map((address) => cluster.nodes.powerOn(address)));
  await cluster.converges();
}

/** Deploys a service whose first attempts fail. */
async function deployDespite(cluster: StayUpCluster, fault: Fault, attempts: number): Promise<void> {
  const name = cluster.unusedName();
  cluster.planFor(name, fault);
  await cluster.mustDeploy(service(name));
  expect(cluster.launchesOf(name)).toBeGreaterThanOrEqual(attempts);
}

/** The events of a service's life, apart from the scenarios that the lab plays too. */
export const SERVICE_EVENTS: readonly Row[] = [
  {
    name: "task-exits",
    title: "a task exits with 0",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.replaced("web", (task) => cluster.end(task, 0));
    },
  },
  {
    name: "pull-fails-twice",
    title: "the pull fails twice",
    play: (cluster) => deployDespite(cluster, "pull-fails-twice", 3),
  },
  {
    name: "layer-shared",
    title: "the pull of a shared layer fails",
    play: (cluster) => deployDespite(cluster, "layer-shared", 2),
  },
  {
    name: "pull-never-succeeds",
    title: "the pull never succeeds",
    play: async (cluster) => {
      const name = cluster.unusedName();
      cluster.planFor(name, "image-missing");
      const { succeeded, output } = await cluster.deploy(service(name), FAILING_SEC);
      expect(output).toContain("404 Not Found");
      expect(succeeded).toBe(false);
      cluster.plan({});
    },
  },
  {
    name: "start-stalls",
    title: "a task never leaves staging",
    changes: { periods: { PULL_SEC: 3 } },
    play: (cluster) => deployDespite(cluster, "first-start-stalls", 2),
  },
  {
    name: "task-unhealthy",
    title: "a task becomes unhealthy",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.replaced("web", () => cluster.makeUnhealthy("web"));
    },
  },
  {
    name: "agent-lost-and-back",
    title: "agent lost and back",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const agent = await cluster.agentOf("web");
      await cluster.replaced("web", () => cluster.nodes.cutPower(agent));
      await cluster.nodes.powerOn(agent);
    },
  },
  {
    name: "agent-cut-off-and-back",
    title: "agent cut off and back",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const agent = cluster.nodes.instance(await cluster.agentOf("web"));
      await cluster.replaced("web", async () => agent.stopMesos());
      agent.startMesos();
    },
  },
  {
    name: "too-little-room",
    title: "too little capacity and then enough",
    play: async (cluster) => {
      for (const name of ["one", "two", "three"]) await cluster.mustDeploy(service(name, { cpus: 1.5 }));
      const { succeeded, output } = await cluster.deploy(service("web", { cpus: 1 }), FAILING_SEC);
      expect(output).toContain("cpus 0.5");
      expect(succeeded).toBe(false);
      await cluster.nodes.addAgent();
    },
  },
  {
    name: "launcher-misses-crash",
    title: "launcher killed, and a task crashes meanwhile",
    ofMasters: true,
    play: async (cluster) => {
      await Promise.all([WEB, service("crashed")].map((each) => cluster.mustDeploy(each)));
      const executes = await cluster.nodes.bash(
        cluster.nodes.leader as string,
        "pgrep -af '[m]esos-execute --master'",
      );
      expect(executes.stdout).toBe("");

      await cluster.replaced("crashed", (task) => cluster.killLauncher(() => cluster.end(task, 1)));
      await cluster.converges();

      expect(["web", "crashed"].map((name) => cluster.launchesOf(name))).toEqual([1, 2]);
    },
  },
  {
    name: "launcher-killed-at-start",
    title: "launcher killed while a task starts",
    play: async (cluster) => {
      const killed = new Promise((done) => cluster.onNextOffer(() => done(cluster.killLauncher())));
      await Promise.all([cluster.mustDeploy(WEB), killed]);
      await cluster.converges();

      expect(cluster.launchesOf("web")).toBe(1);
    },
  },
  ...[false, true].map((stopFirst): Row => ({
    name: `launcher-killed-in-${stopFirst ? "stop" : "start"}-first`,
    title: `launcher killed during an update that ${stopFirst ? "stops" : "starts"} first`,
    ofMasters: !stopFirst,
    play: async (cluster) => {
      const web = { ...WEB, replicas: 3, stopFirst };
      await cluster.mustDeploy(web);
      await cluster.killingAtLaunches("web", () => cluster.mustDeploy({ ...web, version: "2" }));
      await cluster.converges();

      expect(cluster.launchesOf("web")).toBe(6);
    },
  })),
  {
    name: "launcher-killed-in-drain",
    title: "launcher killed during a drain",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy({ ...WEB, replicas: 4 });
      const agent = await cluster.agentOf("web");
      const moving = cluster.tasksOf("web").filter(({ machine }) => machine === `i-${agent}`);
      let fewest = Infinity;
      cluster.watcher = (state) =>
        (fewest = Math.min(fewest, new Set(alive(state).filter(isWell).map(copyOf)).size));

      await cluster.killingAtLaunches("web", () => cluster.drain(agent));
      await cluster.nodes.cutPower(agent);
      await cluster.converges();

      expect({ launches: cluster.launchesOf("web"), fewest }).toEqual({
        launches: 4 + moving.length,
        fewest: 4,
      });
    },
  },
  {
    name: "masters-restarted",
    title: "all masters restarted",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const masters = cluster.nodes.masters.map((address) => cluster.nodes.instance(address));
      await cluster.kept("web", async () => {
        for (const master of masters) master.stopMesos();
        for (const master of masters) master.startMesos();
        await cluster.task("web");
      });
    },
  },
  {
    name: "masters-lose-power",
    title: "all masters without power at once",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.kept("web", () => loseAllMasters(cluster));
    },
  },
  {
    name: "tasks-after-power-loss",
    title: "all masters without power at once, and what happens to their tasks afterwards",
    ofMasters: true,
    play: async (cluster) => {
      const crashed = service("crashed", { replicas: 2 });
      const sick = service("sick");
      const changed = ["changed", "changed-first"].map((name, index) =>
        service(name, { stopFirst: index === 0 }),
      );
      const [restarted, removed, moved] = ["restarted", "removed", "moved"].map((name) => service(name));
      const all = [crashed, sick, ...changed, restarted, removed, moved] as Service[];
      await Promise.all(all.map((each) => cluster.mustDeploy(each)));
      await loseAllMasters(cluster);

      await Promise.all([
        cluster.replaced("crashed", (task) => cluster.end(task, 1)),
        cluster.replaced("sick", () => cluster.makeUnhealthy("sick")),
        ...changed.map((each) =>
          cluster.replaced(each.name, () => cluster.mustDeploy({ ...each, version: "2" })),
        ),
        cluster.replaced("restarted", () => cluster.onMasters("api restart-replica replica=restarted-1")),
        cluster.remove("removed").then(({ succeeded }) => expect(succeeded).toBe(true)),
      ]);
      await cluster.mustDeploy({ ...crashed, replicas: 1 });
      await loseAllMasters(cluster);
      const agent = await cluster.agentOf("moved");
      await cluster.replaced("moved", () => cluster.drain(agent));
      await cluster.nodes.cutPower(agent);
    },
  },
  {
    name: "teardown-by-hand",
    title: "teardown by hand",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const { framework } = await cluster.task("web");
      await cluster.replaced("web", () => cluster.teardown(framework));
    },
  },
  {
    name: "stopped-leader-lost",
    title: "stopped, through the loss of the leader, and started",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const leader = cluster.nodes.leader as string;
      await cluster.onMasters("api stop name=web");
      await cluster.staysAway("web", async () => {
        await cluster.nodes.cutPower(leader);
        await cluster.nodes.powerOn(leader);
        await eventually(() => cluster.nodes.state.agents.length === 3, 60_000);
      });
      await cluster.onMasters("api start name=web");
      await cluster.task("web");
    },
  },
  {
    name: "stopped-then-deployed",
    title: "stopped, and started by a deploy of the same, then of another version",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      for (const version of ["1", "2"]) {
        await cluster.onMasters("api stop name=web");
        await cluster.mustDeploy({ ...WEB, version });
      }
    },
  },
  {
    name: "stopped-in-bad-update",
    title: "stopped while a bad update goes on, and started",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      expect((await cluster.deploy({ ...WEB, version: "2", fault: "fails" }, FAILING_SEC)).succeeded).toBe(
        false,
      );
      await cluster.onMasters("api stop name=web");
      await cluster.staysAway("web", async () => undefined);
      await cluster.onMasters("api start name=web");
      await cluster.task("web");
      await cluster.mustDeploy({ ...WEB, version: "3" });
    },
  },
  {
    name: "stopped-then-removed",
    title: "stopped, and removed",
    ofMasters: true,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.onMasters("api stop name=web");
      expect((await cluster.remove("web")).succeeded).toBe(true);
    },
  },
  {
    name: "restarted-by-hand",
    title: "a service is restarted by hand",
    play: async (cluster) => {
      const name = cluster.unusedName();
      await cluster.mustDeploy(service(name));
      await cluster.replaced(name, () => cluster.onMasters(`api restart-replica replica=${name}-1`));
      const events = await cluster.nodes.mustRun(
        cluster.nodes.leader as string,
        `${LAUNCHER}/bin/api events service=${name}`,
      );
      expect(events).toContain("it was restarted by hand");
    },
  },
  {
    name: "one-name-twice",
    title: "two services with one name",
    ofMasters: true,
    play: async (cluster) => {
      const other = { ...WEB, version: "of somebody else" };
      await Promise.all([cluster.deploy(WEB), cluster.deploy(other)]);
      await cluster.mustDeploy(other);
    },
  },
  {
    name: "update-starts-first",
    title: "a good update",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.replaced("web", () => cluster.mustDeploy({ ...WEB, version: "2" }));
    },
  },
  {
    name: "update-stops-first",
    title: "a good update that stops first",
    play: async (cluster) => {
      await cluster.mustDeploy({ ...WEB, stopFirst: true });
      await cluster.replaced("web", () => cluster.mustDeploy({ ...WEB, stopFirst: true, version: "2" }));
    },
  },
  ...(["fails", "image-missing"] as const).map((fault): Row => ({
    name: `update-${fault}`,
    title: `an update to a version with the fault ${fault}`,
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      const { framework } = await cluster.task("web");
      const { succeeded, output } = await cluster.deploy({ ...WEB, version: "2", fault }, FAILING_SEC);
      expect(output).toContain(fault === "fails" ? "this version fails" : "Failed to launch container");
      expect(succeeded).toBe(false);
      expect(cluster.tasksOf("web").find((task) => task.framework === framework)?.state).toBe("TASK_RUNNING");
      await cluster.mustDeploy({ ...WEB, version: "3" });
    },
  })),
  {
    name: "update-unhealthy",
    title: "an update never becomes healthy, and is rolled back",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.kept("web", async () => {
        cluster.plan({ web: "unhealthy" });
        const { succeeded, output } = await cluster.deploy({ ...WEB, version: "2" }, FAILING_SEC);
        // the last word of an attempt may still be on its way
        expect(output).toMatch(/ {2}web-1-\d{14}: TASK_KILL(?:ED|ING)/);
        expect(succeeded).toBe(false);
        cluster.plan({});
        await cluster.mustDeploy(WEB);
      });
    },
  },
  {
    name: "same-definition",
    title: "the same definition is deployed again",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.kept("web", () => cluster.mustDeploy(WEB));
    },
  },
  {
    name: "scale-up",
    title: "scale up",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.kept("web", () => cluster.mustDeploy({ ...WEB, replicas: 3 }));
    },
  },
  {
    name: "scale-down",
    title: "scale down",
    play: async (cluster) => {
      await cluster.mustDeploy({ ...WEB, replicas: 3 });
      await cluster.kept("web", () => cluster.mustDeploy(WEB));
    },
  },
  {
    name: "service-removed",
    title: "a service is removed",
    play: async (cluster) => {
      await cluster.mustDeploy(WEB);
      await cluster.mustDeploy(service("other"));
      expect((await cluster.remove("web")).succeeded).toBe(true);
    },
  },
  {
    name: "half-deployed-removed",
    title: "a half-deployed service is destroyed",
    play: async (cluster) => {
      cluster.plan({ web: "image-missing" });
      expect((await cluster.deploy(WEB, FAILING_SEC)).succeeded).toBe(false);
      expect((await cluster.remove("web")).succeeded).toBe(true);
    },
  },
  {
    name: "never-deployed-removed",
    title: "a service that was never deployed is destroyed",
    play: async (cluster) => {
      expect((await cluster.remove(cluster.unusedName())).succeeded).toBe(true);
    },
  },
];
