/** What goes wrong in a simulation. Each fault ends by itself, and its promise resolves then. */
import { PATHS } from "./host-process";
import type { LauncherMachine } from "./launcher-machine";
import type { Agent } from "./mesos/agent";
import type { Cluster } from "./mesos/cluster";
import type { Operator } from "./operator";
import { REMOVABLE, RENAMED, type ServiceSpec, SHARED, type Workload } from "./workload";
import type { World } from "./world/world";

export interface Scene {
  readonly world: World;
  readonly cluster: Cluster;
  readonly masters: readonly LauncherMachine[];
  readonly operator: Operator;
  workload: Workload;
  /** The services, agents and so on that a fault is busy with. */
  readonly busy: Set<unknown>;
}

export type Fault = (scene: Scene) => Promise<void> | void;

/** Mostly the leading one. */
function someMaster({ world: { random }, masters, cluster }: Scene): LauncherMachine {
  const leading = masters.find(({ machine }) => machine === cluster.elected?.machine);
  return leading !== undefined && random.chance(0.7) ? leading : random.pick(masters);
}

const someAgent = ({ world, cluster }: Scene): Agent => world.random.pick(cluster.agents);

function someExecutor({ world, cluster }: Scene) {
  const all = cluster.agents.flatMap(({ executors }) => [...executors.values()]);
  return all.length === 0 ? undefined : world.random.pick(all);
}

async function alone({ busy }: Scene, subject: unknown, action: () => Promise<unknown>): Promise<void> {
  if (busy.has(subject)) return;
  busy.add(subject);
  await action();
  busy.delete(subject);
}

/** Something that lasts for a while, unless its subject is busy. */
function spell(
  scene: Scene,
  subject: unknown,
  what: string,
  mostSec: number,
  begin: () => () => void,
): Promise<void> {
  const { world } = scene;
  return alone(scene, subject, async () => {
    world.note("FAULT", what);
    const end = begin();
    await world.sleep(world.random.period(mostSec / 40, mostSec));
    world.note("FAULT", `over: ${what}`);
    end();
  });
}

function rebootMaster(scene: Scene): Promise<void> {
  const master = someMaster(scene);
  return spell(scene, master, `${master.machine.name} has no power`, 120, () => {
    for (const path of master.losePower()) scene.world.fail(`lost file: ${path} is damaged`);
    return () => master.boot();
  });
}

export async function runJob({ world, workload: { jobs }, operator }: Scene): Promise<void> {
  if (jobs.length > 0) await operator.runJob(world.random.pick(jobs).name);
}

/** Faults that must not end any task that runs. */
export const HARMLESS: Readonly<Record<string, Fault>> = {
  killLauncher(scene) {
    const { machine, daemon } = someMaster(scene);
    if (daemon === undefined || !machine.isAwake) return;
    scene.world.note("FAULT", `the launcher of ${machine.name} is killed`);
    daemon.kill();
  },
  killLauncherAtWork(scene) {
    const { daemon } = someMaster(scene);
    if (daemon !== undefined) daemon.changesLeft = Math.floor(scene.world.random.between(0, 12));
  },
  pauseLauncher(scene) {
    const { machine, daemon } = someMaster(scene);
    return spell(scene, daemon, `the launcher of ${machine.name} is paused`, 120, () => {
      daemon?.pause();
      return () => daemon?.resume();
    });
  },
  killMaster(scene) {
    const { elected } = scene.cluster;
    if (!elected?.isAlive || !elected.machine.isAwake) return;
    scene.world.note("FAULT", `the master ${elected.id} is killed`);
    elected.process.kill();
  },
  rebootMaster,
  freezeMaster(scene) {
    const master = someMaster(scene);
    return spell(scene, master, `${master.machine.name} is frozen`, 120, () => {
      master.machine.isFrozen = true;
      return () => master.machine.thaw();
    });
  },
  /** Before the other masters have seen the run, so that only its agent knows of it. */
  async rebootMasterAtRun(scene) {
    const { world } = scene;
    await Promise.all([
      runJob(scene),
      world.sleep(world.random.between(0.5, 3)).then(() => rebootMaster(scene)),
    ]);
  },
};

export const HARMFUL: Readonly<Record<string, Fault>> = {
  cutNetwork(scene) {
    const { world, cluster } = scene;
    const agents = cluster.agents.filter(() => world.random.chance(0.3)).map(({ machine }) => machine);
    const masters = cluster.machines.length === 1 ? [] : [someMaster(scene), someMaster(scene)];
    const machines = [...new Set([...masters.map(({ machine }) => machine), ...agents])];
    return spell(scene, "network", `cut off: ${machines.map(({ name }) => name).join(", ")}`, 160, () => {
      for (const machine of machines) machine.isCutOff = true;
      return () => machines.forEach((machine) => (machine.isCutOff = false));
    });
  },
  /** As a failing disk can leave it. */
  emptyFile(scene) {
    const { world } = scene;
    const master = someMaster(scene);
    const files = master.disk.list(PATHS.tasks).filter((file) => /\.(json|wanted|previous)$/.test(file));
    if (files.length === 0) return;
    const path = `${PATHS.tasks}/${world.random.pick(files)}`;
    world.note("FAULT", `${path} on ${master.machine.name} is empty`);
    master.disk.put(path, "");
    if (master.machine.isAwake) master.daemon?.kill();
  },
  congest: (scene) =>
    spell(scene, "congestion", "messages are late, and updates get lost", 120, () => {
      scene.world.isCongested = true;
      return () => (scene.world.isCongested = false);
    }),
  rebootAgent(scene) {
    const agent = someAgent(scene);
    return spell(scene, agent, `${agent.id} has no power`, 160, () => {
      agent.switchOff();
      return () => (agent.machine.isOn = true);
    });
  },
  restartAgent(scene) {
    const agent = someAgent(scene);
    scene.world.note("FAULT", `the process of ${agent.id} restarts`);
    agent.restart(scene.world.random.period(1, 20));
  },
  runOtherTasks(scene) {
    const agent = someAgent(scene);
    scene.world.note("FAULT", `so many other tasks end on ${agent.id} that it forgets ours`);
    agent.forget(Infinity);
  },
  endOtherFrameworks({ world, cluster }) {
    world.note("FAULT", "so many other frameworks end that the leader forgets ours");
    cluster.elected?.forget();
  },
  jumpClock(scene) {
    const { random } = scene.world;
    const { machine } = random.chance(0.6) ? someMaster(scene) : someAgent(scene);
    const skew = Math.round(random.pick([-1, 1]) * random.period(2, 300));
    return spell(scene, machine, `the clock of ${machine.name} is wrong by ${skew} s`, 120, () => {
      machine.skew = skew;
      return () => (machine.skew = 0);
    });
  },
  crashTask(scene) {
    const executor = someExecutor(scene);
    if (executor !== undefined) scene.world.note("FAULT", `${executor.task} crashes`);
    if (scene.world.random.chance(0.2)) executor?.exceedMemory();
    else executor?.crash();
  },
  failCheck: (scene) => someExecutor(scene)?.falter(scene.world.random.between(5, 12)),
  replaceAgent(scene) {
    const agent = someAgent(scene);
    return alone(scene, "drain", () => alone(scene, agent, () => scene.operator.replace(agent)));
  },
  relieveAgent: (scene) => alone(scene, "drain", () => scene.operator.relieve(someAgent(scene))),
};

/** A task exits with 0 by itself. */
export function finishTask(scene: Scene): void {
  const executor = someExecutor(scene);
  if (executor !== undefined) scene.world.note("FAULT", `${executor.task} exits with 0`);
  executor?.finish();
}

/** Replaces a service by one of another name. Terraform removes the one while it installs the other, so the old one may stay for long. */
export function rename(scene: Scene): Promise<void> {
  const { world, workload, operator } = scene;
  const old = workload.services.find(({ name }) => RENAMED.includes(name));
  if (old === undefined) return Promise.resolve();
  const next = { ...old, name: RENAMED.find((name) => name !== old.name) as string };
  return alone(scene, old.name, () =>
    alone(scene, next.name, async () => {
      world.note("operator", `renames ${old.name} to ${next.name}`);
      const services = workload.services.map((one) => (one === old ? next : one));
      scene.workload = { ...workload, services };
      await operator.amend([...services, ...workload.jobs]);
      const removal = world.sleep(world.random.period(0.5, 120)).then(() => operator.remove(old.name));
      await Promise.all([operator.install(next), removal]);
    }),
  );
}

/** Removes a service, or a replica of one, while an agent is away. Mesos has forgotten that when the agent is back. */
export function removeUnheard(scene: Scene): Promise<void> {
  const { world, cluster, workload, operator } = scene;
  const spec = world.random.pick(workload.services);
  const agent = cluster.agents.find(({ executors }) =>
    [...executors.values()].some(({ task }) => task.id.replica === `${spec.name}-${spec.replicas}`),
  );
  if (agent === undefined || (spec.name !== REMOVABLE && spec.replicas < 3)) return Promise.resolve();
  return alone(scene, "network", () =>
    alone(scene, spec.name, async () => {
      world.note("FAULT", `${agent.id} is cut off during a removal`);
      agent.machine.isCutOff = true;
      await world.sleep(world.random.period(1, 160));
      await (spec.name === REMOVABLE
        ? operator.remove(spec.name)
        : operator.install({ ...spec, replicas: 2 }));
      await world.random.pick([HARMLESS.killMaster, HARMFUL.endOtherFrameworks])?.(scene);
      await world.sleep(world.random.period(1, 160));
      world.note("FAULT", `${agent.id} is back`);
      agent.machine.isCutOff = false;
    }),
  );
}

/** Deploys a new version, often a bad one, or another number of replicas, or removes a service. */
export function deploy(scene: Scene): Promise<void> {
  const { world, workload, operator } = scene;
  const { random } = world;
  const spec = random.pick(workload.services);
  // Without a health check, any version that runs counts as healthy.
  const kind = random.chance(0.65)
    ? spec.mayComplete
      ? random.pick(["good", "ending"])
      : "good"
    : random.pick(spec.isChecked ? ["missing", "crashing", "unhealthy"] : ["missing"]);
  const next: ServiceSpec = {
    ...spec,
    version: random.chance(0.1) ? spec.version : `${kind}-${Math.ceil(world.time)}`,
    replicas: spec.replicas > 1 && random.chance(0.2) ? random.pick([2, 3]) : spec.replicas,
  };
  const removes = spec.name === REMOVABLE && random.chance(0.5);
  return alone(scene, spec.name, async () => {
    if (removes) return operator.remove(spec.name);
    const isInterrupted = random.chance(0.4);
    if (spec.volume !== SHARED) return operator.deploy(next, isInterrupted);
    const declared = spec.name === REMOVABLE && random.chance(0.5) ? { ...next, volume: undefined } : next;
    // Also because a removal has taken its amendment along.
    await operator.amend([
      ...workload.services.map((one) => (one === spec ? declared : one)),
      ...workload.jobs,
    ]);
    return operator.deploy(declared, isInterrupted);
  });
}

/** Scales a service by hand. */
export function scale(scene: Scene): Promise<void> {
  const { random } = scene.world;
  const { name } = random.pick(scene.workload.services);
  return alone(scene, name, () => scene.operator.scale(name, random.pick([0, 1, 2, 3, 4])));
}

/** Makes the leading master miss a change, and then lead again. */
export async function leadAfterMissing(
  { world, cluster, masters }: Pick<Scene, "world" | "cluster" | "masters">,
  change: () => Promise<unknown>,
): Promise<void> {
  const master = masters.find(({ machine }) => machine === cluster.elected?.machine) as LauncherMachine;
  world.note("FAULT", `${master.machine.name} misses a change`);
  master.losePower();
  await change();
  master.boot();
  do {
    cluster.elected?.process.kill();
    await world.sleep(30);
  } while (cluster.elected?.machine !== master.machine);
}
