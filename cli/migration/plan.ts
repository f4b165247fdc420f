/** The plan for one cluster: a pure function of what it has stored, and of the new program. */
import { dataLosses, lossText, recordedServices, type ServiceData } from "../../lib/contracts/data-losses";
import { databaseOf } from "../../lib/contracts/database-images";
import { refuseVersions, versionChanges } from "../../machines/protocol/database-versions";
import { liveData, refuseUnset } from "../../client/cluster/data-guard";
import { valueIn } from "../../client/cluster/stored-state";
import { type ContainerData, containerData, type Copy } from "./container-data";
import { graceIn, imageIn, memoryIn, dataIn } from "./definitions";
import {
  type Difference,
  differences,
  doesTheSame,
  mayComplete,
  misreadings,
  type Pair,
  tlsRefusals,
} from "./differences";
import type { OldCluster, OldStack, StoredTask } from "./facts";
import { taskEntry } from "./journal";
import { missingAccess, missingLinks } from "./links";
import { removedServices } from "./old-records";
import { type DeclaredTask, declaredTasks } from "./program";
import { type SavedData, savedData } from "./saved-data";
import { instancesIn } from "./state";

/** The migration's plan for a cluster. */
export interface ClusterPlan extends OldCluster, ContainerData, SavedData {
  readonly declared: readonly DeclaredTask[];
  /** The folders that it copies out of containers, unless they are in their volumes already. */
  readonly copies: readonly Copy[];
  /** The time that tasks get to end. */
  readonly graceSec: number;
  /** The services that stay stopped, also those that were scaled to 0. */
  readonly stopped: readonly Pair[];
  /** The services that get their number of replicas again. That would start a stopped one. */
  readonly scaled: readonly Pair[];
  /** The jobs and one-off tasks that have run, and do not run again. */
  readonly finished: readonly Pair[];
  /** Those that do. */
  readonly repeated: readonly DeclaredTask[];
  /** The services that could be one-off tasks, but have not completed. They go on restarting after a failure. */
  readonly servers: readonly DeclaredTask[];
  /** The tasks that have left the program, and those of other projects. */
  readonly removed: readonly StoredTask[];
  readonly foreign: readonly StoredTask[];
  readonly differences: readonly Difference[];
  /** The reasons why it cannot begin, each with its fix. */
  readonly refusals: readonly string[];
}

/** A database needs longer for its last writes than tasks get by default. */
const COPY_GRACE_SEC = 30;

/** The services and jobs of the new program on a cluster. */
export function declaredOn({ name, stacks }: Pick<OldCluster, "name" | "stacks">): DeclaredTask[] {
  return stacks.flatMap((stack) => declaredTasks(stack, name));
}

/** Plans the migration of a cluster whose containers have been measured. */
export function planCluster(cluster: OldCluster): ClusterPlan {
  const { facts, stacks, journal } = cluster;
  const declared = declaredOn(cluster);
  const pairs = facts.tasks.flatMap((old) => {
    const now = declared.find(({ name }) => name === old.name);
    return now === undefined ? [] : { old, now };
  });
  const data = containerData(facts, declared);
  const { copies, lost, refusals } = savedData(cluster, declared, data.copies);
  const left = facts.tasks.filter(
    (task) => !pairs.some(({ old }) => old === task) && !journal.includes(taskEntry("deployed", task)),
  );
  const own = stacks.flatMap(({ state }) =>
    instancesIn(state, /Teardown_Services_/).map((one) => one.index_key),
  );
  const removed = left.filter(
    (task) => own.includes(task.name) || journal.includes(taskEntry("removed", task)),
  );
  const once = pairs.filter(({ now }) => now.run !== undefined || mayComplete(now));
  const finished = once.filter((pair) => hasRun(pair, stacks) && doesTheSame(pair));
  return {
    ...cluster,
    declared,
    copies,
    lost,
    disposed: data.disposed,
    graceSec: Math.max(
      copies.length > 0 ? COPY_GRACE_SEC : 1,
      ...facts.tasks.map((one) => graceIn(one.definition)),
    ),
    stopped: pairs.filter(({ old, now }) => !now.isJob && (old.isStopped || old.scale === 0)),
    scaled: pairs.filter(({ old, now }) => !now.isJob && old.scale !== undefined && !old.isStopped),
    finished,
    repeated: once.filter((pair) => hasRun(pair, stacks) && !finished.includes(pair)).map(({ now }) => now),
    servers: once
      .filter((pair) => pair.now.spec.restart === "if-served" && !pair.old.isJob && !hasRun(pair, stacks))
      .map(({ now }) => now),
    removed,
    foreign: left.filter((task) => !removed.includes(task)),
    differences: differences(pairs),
    refusals: [
      ...blindSpots(cluster),
      ...data.refusals,
      ...refusals,
      ...movedData(pairs, declared, stacks),
      ...pairs.flatMap(misreadings),
      ...missingLinks(facts, declared, cluster.migrated),
      ...missingAccess(facts, declared),
      ...lackOfMemory(cluster, pairs),
      ...tlsRefusals(cluster),
    ],
  };
}

/** Whether AWS scales some agents of a cluster. */
export function hasScaledAgents({ renewal, stacks }: OldCluster): boolean {
  return (
    renewal === "machines" &&
    stacks.some(({ template }) => template.resource?.aws_autoscaling_group !== undefined)
  );
}

/** The refusals for containers whose data the plan cannot evaluate. */
function blindSpots(cluster: OldCluster): string[] {
  const { strays, isComplete } = cluster.facts;
  const refusals = strays.map(
    (id) =>
      `${id} runs, but no master has its definition; if it is a command of yours, wait until it has ended, ` +
      "and otherwise repair the cluster with the release that has deployed it",
  );
  if (isComplete || !hasScaledAgents(cluster)) return refusals;
  return [
    ...refusals,
    "no master of Mesos leads, so the tasks on agents that AWS scales are unknown; try again once one does",
  ];
}

/** A master that was replaced has no runs, but the state still has the resource that waited for one. */
function hasRun({ old, now }: Pair, stacks: readonly OldStack[]): boolean {
  if (1 in old.completions) return true;
  const run = now.run?.split(".")[1];
  return stacks.some(
    ({ name, state }) =>
      name === now.stack &&
      run !== undefined &&
      instancesIn(state, run).some(({ status }) => status !== "tainted"),
  );
}

/** The refusals of an ordinary deploy, for data that is in a volume already. */
function movedData(
  pairs: readonly Pair[],
  declared: readonly DeclaredTask[],
  stacks: readonly OldStack[],
): string[] {
  const after = declared.flatMap(({ data }) => data ?? []);
  const inputs = stacks.flatMap(({ state }) =>
    instancesIn(state, /ComposeData_/).map((one) => valueIn(one, "input")),
  );
  const before: ServiceData[] = inputs.flatMap((input) => recordedServices(input));
  const refusals: string[] = [];
  for (const { old, now } of pairs) {
    if (now.data === undefined || before.some(({ task }) => task === old.name)) continue;
    before.push({ ...liveData(old.name, dataIn(old.definition), now.data), isJob: old.isJob });
    try {
      refuseUnset(dataIn(old.definition), now.data);
    } catch (error) {
      refusals.push((error as Error).message);
    }
  }
  const withDatabases = before.map((data) => {
    const old = pairs.find((pair) => pair.old.name === data.task)?.old;
    return { ...data, database: old && databaseOf({ name: imageIn(old.definition) }, data) };
  });
  try {
    refuseVersions(versionChanges(withDatabases, after));
  } catch (error) {
    refusals.push((error as Error).message);
  }
  const removed = inputs.flatMap(removedServices);
  const losses = dataLosses(before, after, removed).filter(({ from }) => from !== undefined);
  return losses.length === 0 ? refusals : [...refusals, lossText(losses)];
}

/** The synth does not know the memory of hosts, and a service that no longer fits would stay down. */
function lackOfMemory(cluster: OldCluster, pairs: readonly Pair[]): string[] {
  const { facts } = cluster;
  const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
  const running = pairs.filter(
    ({ old, now }) => !old.isStopped && !mayComplete(now) && imageIn(old.definition) !== "",
  );
  const needed = sum(running.map(({ now }) => now.replicas * memoryIn(now.definition)));
  const offered = sum(facts.agents.map(({ memoryMiB = Infinity }) => memoryMiB));
  const grown = running.filter(({ old, now }) => memoryIn(now.definition) > memoryIn(old.definition));
  if (facts.agents.length === 0 || hasScaledAgents(cluster) || needed <= offered || grown.length === 0)
    return [];
  const former = grown.map(({ old }) => `${old.name} had ${memoryIn(old.definition)}`).join(", ");
  return [
    `the services would reserve ${needed} MiB, and the agents offer ${offered} MiB; set a lower 'memoryMiB' (${former})`,
  ];
}
