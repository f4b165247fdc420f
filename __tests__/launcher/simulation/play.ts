import {
  runJob,
  deploy,
  type Fault,
  finishTask,
  HARMFUL,
  HARMLESS,
  leadAfterMissing,
  removeUnheard,
  rename,
  scale,
  type Scene,
} from "./faults";
import { Judge } from "./judge";
import { LauncherMachine, type Outcome } from "./launcher-machine";
import { Cluster } from "./mesos/cluster";
import { Operator } from "./operator";
import { AGENTS, completingWorkloadOf, RENAMED, SHARED, sharingWorkloadOf, workloadOf } from "./workload";
import { World } from "./world/world";

/** Enough for the longest back-off, after Mesos has waited ten minutes for an agent. */
const RECOVERY_SEC = 1500;
/** For how long all must stay as declared. */
const STEADY_SEC = 8;

/** One seed in so many plays tasks that share a volume. */
const SHARING_SEEDS = 4;
/** One in so many of the others plays services that may complete. */
const COMPLETING_SEEDS = 5;
/** One in so many of all seeds also scales services by hand. */
const SCALING_SEEDS = 3;
/** One in so many ends with an update that a master misses. */
const MISSING_SEEDS = 7;

export interface Result {
  readonly seed: number;
  /** The rule that was broken. */
  readonly violation?: string;
  readonly trace: readonly string[];
  readonly simulatedSec: number;
}

/** Plays one seed: a first deploy, then faults, and then a last deploy that reaches all masters. */
export async function play(seed: number): Promise<Result> {
  const world = new World(seed);
  const crash = (error: unknown): void => world.fail(`crash: ${(error as Error).stack}`);
  process.on("unhandledRejection", crash);
  await world.run(story(world, seed)).catch(crash);
  // Node reports rejected promises only now.
  await new Promise((done) => setImmediate(done));
  process.off("unhandledRejection", crash);
  return { seed, violation: world.violation, trace: world.trace, simulatedSec: world.time };
}

async function story(world: World, seed: number): Promise<void> {
  const { random } = world;
  const judge = new Judge(world);
  const cluster = new Cluster(world, random.pick([1, 1, 3, 3, 3, 5]), judge);
  for (const resources of AGENTS) cluster.addAgent(resources);
  const masters = cluster.machines.map((machine) => new LauncherMachine(cluster, machine));
  const operator = new Operator(cluster, masters, judge);
  const workload =
    seed % SHARING_SEEDS === 0
      ? sharingWorkloadOf(random)
      : (seed % COMPLETING_SEEDS === 0 ? completingWorkloadOf : workloadOf)(random);
  const scene: Scene = { world, cluster, masters, operator, workload, busy: new Set() };
  world.note("operator", `has ${masters.length} masters for ${JSON.stringify(workload)}`);

  await operator.amend([...workload.services, ...workload.jobs]);
  await Promise.all([
    ...workload.services.map((one) => operator.install(one)),
    ...workload.jobs.map((one) => operator.installJob(one)),
  ]);
  const isCalm = random.chance(0.15);
  if (isCalm || random.chance(0.7)) await recovery(scene, judge, 0);
  judge.expectsCalm = isCalm;
  await storm(scene, isCalm, seed % SCALING_SEEDS === 0 ? [scale, scale, scale] : []);
  world.note("operator", "the faults have ended");
  const cancel = world.after(RECOVERY_SEC, () =>
    world.fail(`no recovery: ${judge.lacks(cluster) ?? "the last deploy does not succeed"}`),
  );
  if (!isCalm) await lastDeploy(scene, judge);
  await Promise.all(workload.jobs.map(({ name }) => insist(world, () => operator.repeatAsk(name))));
  await recovery(scene, judge, STEADY_SEC);
  cancel();
  if (mayComplete(scene)) await stayCompleted(scene, judge);
  else if (seed % MISSING_SEEDS === 0 && masters.length > 1) await missUpdate(scene, judge);
}

/** Tasks without volumes must also come back if no further deploy repairs the leader. */
async function missUpdate(scene: Scene, judge: Judge): Promise<void> {
  const specs = [...judge.services.values()].filter(({ volume }) => volume === undefined);
  judge.expectsCalm = false;
  await leadAfterMissing(scene, async () => {
    for (const spec of specs) await scene.operator.install({ ...spec, version: "good-100000" });
    await recovery(scene, judge, STEADY_SEC);
  });
  await recovery(scene, judge, STEADY_SEC);
  for (const { executors } of scene.cluster.agents) for (const one of [...executors.values()]) one.crash();
  for (const spec of specs) judge.declare(spec);
  await recovery(scene, judge, STEADY_SEC);
}

const mayComplete = ({ workload }: Scene): boolean => workload.services.some((spec) => spec.mayComplete);

/** No failure of launchers or masters may run a replica again that has completed. */
async function stayCompleted(scene: Scene, judge: Judge): Promise<void> {
  // One whose end was lost in the faults before runs again, maybe after the longest back-off.
  for (const name of judge.services.keys())
    for (const master of scene.masters)
      if ((await master.run("wait-service", [name, String(RECOVERY_SEC)])).code !== 0)
        scene.world.fail(`no recovery: ${master.machine.name} still waits for ${name}`);
  await recovery(scene, judge, 2 * STEADY_SEC);
  judge.expectsCalm = true;
  await storm(scene, true);
  await recovery(scene, judge, STEADY_SEC);
}

/** Each seed has only some kinds of faults, so that rare ones meet each other too. */
async function storm(scene: Scene, isCalm: boolean, scales: Fault[] = []): Promise<void> {
  const { world, operator, masters } = scene;
  const { random } = world;
  const kinds = random.shuffled(Object.values(isCalm ? HARMLESS : { ...HARMLESS, ...HARMFUL }));
  const faults: Fault[] = kinds.slice(0, random.pick([2, 4, 6, kinds.length]));
  const renames = scene.workload.services.some(({ volume }) => volume === SHARED) ? [rename, rename] : [];
  const ends = mayComplete(scene) ? [finishTask, finishTask] : [];
  const work = [runJob, ...(isCalm ? [] : [deploy, deploy, removeUnheard, ...renames, ...ends, ...scales])];
  const going: unknown[] = [];
  operator.clumsiness = isCalm ? 0 : random.pick([0, 0.05, 0.2]);
  for (let left = random.between(5, 16); left > 0; left--) {
    going.push(random.pick(random.chance(0.35) ? work : faults)(scene));
    const lurks = random.chance(0.6);
    if (lurks) await world.lurk(random.between(3, 20));
    await world.sleep(lurks ? random.period(0.02, 2) : random.period(0.2, 25));
  }
  operator.clumsiness = 0;
  const cancel = world.after(RECOVERY_SEC, () => world.fail("no recovery: a command does not end"));
  await Promise.all(going);
  cancel();
  for (const { daemon } of masters) if (daemon !== undefined) daemon.changesLeft = Infinity;
}

/** Declares a good version of each service again, which is often the one that was deployed last. */
async function lastDeploy({ world, operator, workload }: Scene, judge: Judge): Promise<unknown> {
  await insist(world, () => operator.amend([...workload.services, ...workload.jobs]));
  const formerNames = workload.services
    .filter(({ name }) => RENAMED.includes(name))
    .map((spec) => ({ ...spec, name: RENAMED.find((name) => name !== spec.name) as string }));
  const deploys = [...workload.services, ...formerNames].map(async ({ name, version, volume }) => {
    const spec = judge.services.get(name);
    // Terraform does not repeat a removal that has succeeded.
    if (spec === undefined)
      return operator.removed.has(name) ? undefined : insist(world, () => operator.remove(name));
    const good = /^(good|ending)/.test(spec.version)
      ? spec.version
      : world.random.pick([version, "good-99999"]);
    return insist(world, () => operator.install({ ...spec, version: good, volume }));
  });
  return Promise.all(deploys);
}

async function insist(world: World, call: () => Promise<Outcome[]>): Promise<void> {
  while ((await call()).some(({ code }) => code !== 0)) await world.sleep(10);
}

async function recovery({ world, cluster }: Scene, judge: Judge, steadySec: number): Promise<void> {
  const deadline = world.time + RECOVERY_SEC;
  for (let goodSec = -1; goodSec < steadySec;) {
    await world.sleep(1);
    const lack = judge.lacks(cluster);
    goodSec = lack === undefined ? goodSec + 1 : -1;
    if (lack !== undefined && world.time > deadline) world.fail(`no recovery: ${lack}`);
  }
}
