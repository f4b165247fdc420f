import { randomUUID } from "node:crypto";
import { eventually } from "../../../simulation/aws/account/eventually";
import type { ClusterState, Task } from "../../../simulation/mesos/cluster-state";
import { describeCluster, type Drill } from "../harness";
import { stayUp } from "./definition";
import { copyOf, definitionOf } from "./copy";
import { isWell } from "./declared-state";
import { alive } from "./live-copies";
import { definitions, hashOf, type Service, service } from "./service";
import type { StayUpCluster } from "./stay-up-cluster";

const SERVICES = [
  service("starts", { replicas: 3 }),
  service("stops", { replicas: 3, stopFirst: true }),
  service("ports", { replicas: 3, stopFirst: true, onPort: true }),
];

/** At the worst moment of an update: how many copies serve, and how many tasks live. */
const WORST = {
  starts: { serving: 3, live: 4 },
  stops: { serving: 2, live: 3 },
  ports: { serving: 2, live: 3 },
};

/** How long a deploy waits for a version that fails, in seconds. */
const FAILING_SEC = 5;

function newVersion(changes: Partial<Service> = {}): Service[] {
  return SERVICES.map((each) => ({ ...each, version: randomUUID(), ...changes }));
}

/** The cluster of the drill that is being played. */
let cluster: StayUpCluster;
let worst: Record<string, { serving: number; live: number }>;
/** Copies that have had a task, with the hash of its definition. */
const launched = new Map<string | undefined, string[]>();

const tasks = (): readonly Task[] => alive(cluster.nodes.state);
const frameworks = (): string[] =>
  tasks()
    .map(({ framework }) => framework)
    .sort();
const runningHashes = () =>
  tasks()
    .map(({ info }) => definitionOf(info))
    .sort();
const deployAll = (all: readonly Service[]) => Promise.all(all.map((each) => cluster.mustDeploy(each)));
const installAll = (all: readonly Service[]) =>
  Promise.all(all.map((each) => cluster.installTo(cluster.nodes.masters, each)));
const hashesOf = (all: readonly Service[]) => [
  ...new Set(all.flatMap((each) => [...definitions(each).values()].map(hashOf))),
];
const copiesOf = (all: readonly Service[]) => hashesOf(all).flatMap((hash) => launched.get(hash) ?? []);
const reaches = async (all: readonly Service[], copies: number) =>
  expect(await eventually(() => copiesOf(all).length >= copies, 120_000)).toBe(true);

async function rebootLeader(): Promise<void> {
  const leader = cluster.nodes.leader as string;
  await cluster.nodes.cutPower(leader);
  await cluster.nodes.powerOn(leader);
}

function watch(state: ClusterState): void {
  for (const task of alive(state)) {
    const hash = definitionOf(task.info);
    launched.set(hash, [...new Set([...(launched.get(hash) ?? []), copyOf(task)])].sort());
  }
  for (const { name } of SERVICES) {
    const own = alive(state).filter(({ info }) => info.name === name);
    const { serving = Infinity, live = 0 } = worst[name] ?? {};
    worst[name] = {
      serving: Math.min(serving, new Set(own.filter(isWell).map(copyOf)).size),
      live: Math.max(live, own.length),
    };
  }
}

const UPDATES: readonly Drill<StayUpCluster>[] = [
  {
    name: "rolling-update",
    title:
      "restarts nothing if only the launcher is installed again, and then changes one replica after another",
    play: async () => {
      const before = frameworks();
      await Promise.all(cluster.nodes.masters.map((master) => cluster.install(master)));
      await deployAll(SERVICES);
      expect(frameworks()).toEqual(before);

      await deployAll(newVersion());
      await cluster.converges();

      expect(worst).toEqual(WORST);
    },
  },
  {
    name: "rolling-bad-version",
    title:
      "stops at the first replica if it is unhealthy, and stays rolled back even if the leading master reboots",
    play: async () => {
      const before = runningHashes();
      const bad = newVersion({ fault: "fails" });
      // On a busy machine, the time limit could end before the version is even tried.
      await installAll(bad);
      await reaches(bad, bad.length);
      const deploys = Promise.all(bad.map((each) => cluster.deploy(each, FAILING_SEC)));
      await eventually(() => cluster.waiting === bad.length, 120_000);
      await rebootLeader();

      expect((await deploys).filter(({ succeeded }) => succeeded)).toEqual([]);
      await cluster.converges();
      await rebootLeader();
      await cluster.converges();

      expect(copiesOf(bad)).toEqual(["starts-1", "stops-1", "ports-1"]);
      expect(runningHashes()).toEqual(before);
      expect(worst).toEqual(WORST);
    },
  },
  {
    name: "rolling-interrupted",
    title: "continues if its deploy is interrupted, and the leading master reboots",
    play: async () => {
      const next = newVersion();
      await installAll(next);
      await reaches(next, next.length + 1);
      await rebootLeader();
      await cluster.converges();

      expect(worst).toEqual(WORST);
    },
  },
  {
    name: "rolling-back",
    title: "rolls back from a later replica without stopping a second one",
    play: async () => {
      const next = newVersion().filter(({ name }) => name === "stops");
      const isUp = (task: Task) => isWell(task) && definitionOf(task.info) === hashesOf(next)[0];
      // The leader begins the update while the other masters are still being told of it.
      const planned = eventually(() => tasks().some(isUp), 120_000).then(() =>
        cluster.planFor("stops", "image-missing"),
      );
      await Promise.all([installAll(next), planned]);
      await reaches(next, 2);
      expect((await cluster.deploy(next[0] as Service, FAILING_SEC)).output).toMatch(
        /stops-3 is queued for the update.*"reason":"stops-2 (is [^,]+ after|cannot get its image)/s,
      );
      cluster.planFor("stops");
      await cluster.converges();

      expect(copiesOf(next)).toEqual(["stops-1", "stops-2"]);
      expect(worst.stops).toEqual(WORST.stops);
    },
  },
  {
    name: "rolling-drain",
    title: "leaves replicas whose successors start first when their agent is drained",
    play: async () => {
      await cluster.nodes.addAgent();
      const agent = await cluster.agentOf("starts");
      await cluster.drain(agent);
      await cluster.nodes.cutPower(agent);
      await cluster.converges();

      expect(worst.starts?.serving).toBe(3);
    },
  },
];

for (const masters of [1, 3]) {
  const changes = { periods: { SUCCESSOR_SEC: 90, MOVE_SEC: 120 } };
  const definition = stayUp(`stay-up-updates-${masters}`, masters, changes);
  const deploy = {
    title: "three services with three replicas each",
    play: (started: StayUpCluster) => Promise.all(SERVICES.map((each) => started.mustDeploy(each))),
  };
  describeCluster({ ...definition, deploy }, (drill) => drill.each(UPDATES.map(watched)));
}

function watched(drill: Drill<StayUpCluster>): Drill<StayUpCluster> {
  return {
    ...drill,
    title: `an update of three replicas ${drill.title}`,
    play: (started, report) => {
      cluster = started;
      worst = {};
      cluster.watcher = watch;
      return drill.play(cluster, report);
    },
  };
}
