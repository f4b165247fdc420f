/** Decides what happens next to the replicas of a service. Every launcher decides by these rules, and only the leading one acts on tasks. */
import type { Periods } from "../../runtime/model/periods";
import { isSteady, type Leader, type Task } from "../../runtime/model/view";
import { damageText } from "../model/damage";
import type { Decision } from "../model/decision";
import {
  hasCompleted,
  type Installed,
  inUse,
  retainsSurplus,
  type Service,
  type Wanted,
} from "../model/declared";
import { isLaterThan, laterTask } from "../model/missed-update";
import { areAllDone, awaitedReplicas, stagesOf } from "./rolling-update";

export interface ReconcileContext {
  /** Undefined if no leading master answers. */
  readonly leader?: Leader;
  /** The tasks that are shutting down, of all services. */
  readonly stopping?: readonly Task[];
  /** Whether this host starts and ends tasks. */
  readonly leads: boolean;
  /** Whether the leader knows all tasks that run. */
  readonly isSettled: boolean;
  /** Whether this host has yet to ask the other masters which replicas have completed. */
  readonly mayLackCompletions?: boolean;
  /** Whether this host has yet to ask the other masters for the numbers of replicas. */
  readonly mayLackScales?: boolean;
  /** The services with a replica that waits for capacity or for its volumes. */
  readonly blocked?: ReadonlySet<string>;
  readonly now: number;
  readonly periods: Periods;
}

export interface Ending {
  readonly task: Task;
  readonly why: string;
}

export interface Plan {
  readonly decisions: Map<Installed, Decision>;
  /** The wanted definitions that an update has not reached yet. */
  readonly queued: Installed[];
  readonly endings: Ending[];
  /** Definitions that this host no longer needs. */
  readonly retired: Installed[];
  /** Whether an update or a move is under way. */
  isChanging: boolean;
  /** Whether the service's previous version can be forgotten. */
  isUpdated: boolean;
}

/** A replica: its definitions on this host, and its tasks in Mesos. */
interface Replica {
  readonly wanted: Wanted;
  readonly definition: Installed;
  readonly earlier: readonly Installed[];
  readonly live: readonly Task[];
  readonly hasEnded: boolean;
  /** Another replica that an update must change first. */
  readonly awaited?: string;
}

/** @param tasks those of the service */
export function planService(service: Service, tasks: readonly Task[], at: ReconcileContext): Plan {
  const plan = withSpares(planReplicas(inUse(service), tasks, at), service, tasks, at);
  return service.damaged.length === 0 || service.isStopped ? plan : despiteDamage(plan, service.damaged);
}

/** Ends the tasks of spare replicas. These need no update, so their earlier definitions go at once. */
function withSpares(plan: Plan, service: Service, tasks: readonly Task[], at: ReconcileContext): Plan {
  const { scale } = service;
  if (scale === undefined) return plan;
  const spares = replicasOf(service, tasks).filter(({ wanted }) => wanted.number > scale.replicas);
  // A later task shows that this host has missed a deploy.
  const surplus = spares.flatMap(({ wanted, live }) => live.filter((task) => !isLaterThan(wanted, task)));
  const endings = plan.endings.filter(({ task }) => !surplus.includes(task));
  if (at.mayLackScales) {
    for (const [definition, decision] of plan.decisions)
      if (decision === "start") plan.decisions.set(definition, { wait: "another master may have scaled it" });
  } else if (at.leads)
    endings.push(...surplus.map((task) => ({ task, why: "the service has fewer replicas now" })));
  return { ...plan, endings, retired: [...plan.retired, ...spares.flatMap(({ earlier }) => earlier)] };
}

function planReplicas(service: Service, tasks: readonly Task[], at: ReconcileContext): Plan {
  const plan: Plan = {
    decisions: new Map(),
    queued: [],
    endings: [],
    retired: [],
    isChanging: false,
    isUpdated: false,
  };
  if (service.isStopped) return { ...plan, endings: at.leads ? stoppedOf(service, tasks) : [] };
  const replicas = replicasOf(service, tasks);
  // These take no part in an update of this host.
  const overtaken = new Set(
    replicas
      .filter(({ wanted, live }) => laterTask(wanted, live, at.now, at.periods.STABLE_SEC))
      .map(({ wanted }) => wanted.replica),
  );
  plan.isChanging = replicas.some(
    ({ wanted, earlier, live }) =>
      earlier.length > 0 ||
      live.length > 1 ||
      live.some(({ hash, isMoving }) => (hash !== wanted.hash && !overtaken.has(wanted.replica)) || isMoving),
  );
  let awaited = new Map<string, string>();
  if (at.leader !== undefined && (plan.isChanging || service.hasPrevious)) {
    const stages = stagesOf(service, tasks, at.now, at.periods.STABLE_SEC);
    for (const replica of overtaken) stages.delete(replica);
    awaited = awaitedReplicas(stages);
    plan.isUpdated = service.hasPrevious && areAllDone(stages);
  }
  for (const { wanted, definition, earlier, live, hasEnded } of replicas)
    planReplica(
      { wanted, definition, earlier, live, hasEnded, awaited: awaited.get(wanted.replica) },
      at,
      plan,
    );
  // They serve until the update has succeeded, unless they may be in its way.
  const lingers = retainsSurplus(service) && !at.blocked?.has(service.name);
  if (at.leads && !lingers)
    for (const task of surplusOf(service, tasks)) plan.endings.push({ task, why: "it is no longer wanted" });
  return plan;
}

/** A damaged file may hide that a task is wanted, so nothing ends. Without its amendment, a task could start unprotected. */
function despiteDamage(plan: Plan, damaged: readonly string[]): Plan {
  for (const [definition, decision] of plan.decisions) {
    const needed = damaged.find(
      (path) => path.endsWith(`/${definition.id}.json`) || path.endsWith(".amendment"),
    );
    if (needed !== undefined && decision === "start")
      plan.decisions.set(definition, { wait: damageText(needed) });
  }
  return { ...plan, endings: [], retired: [], isUpdated: false };
}

/** Tasks that have outlasted the stop of their service, as on an agent that was away. A later one shows that this host has missed a start. */
function stoppedOf({ stoppedAt }: Service, tasks: readonly Task[]): Ending[] {
  return tasks
    .filter(({ isLive, startedAt }) => isLive && startedAt > 0 && startedAt < stoppedAt)
    .map((task) => ({ task, why: "the service was stopped" }));
}

/** Tasks of replicas that a deploy has removed. The deploy's command ends them, unless no leader knew them then, or another host led. */
function surplusOf({ wanted, installed }: Service, tasks: readonly Task[]): Task[] {
  const last = wanted.at(-1);
  if (last === undefined) return [];
  return tasks.filter(
    ({ isLive, number, generation, replica }) =>
      isLive &&
      number > last.number &&
      generation < last.declaredAt &&
      // A deploy that adds a replica writes its definition first.
      installed.every((one) => one.replica !== replica),
  );
}

function replicasOf(service: Service, tasks: readonly Task[]): Replica[] {
  const definitions = Map.groupBy(service.installed, ({ replica }) => replica);
  const listed = Map.groupBy(tasks, ({ replica }) => replica);
  return service.wanted.flatMap((wanted) => {
    // Stryker disable next-line ArrayDeclaration: a text in place of a missing list is not the wanted definition
    const installed = definitions.get(wanted.replica) ?? [];
    const definition = installed.find(({ id }) => id === wanted.id);
    if (definition === undefined) return [];
    // A later one belongs to a deploy that has not finished writing its files.
    const earlier = installed.filter((one) => one !== definition && one.generation <= wanted.declaredAt);
    const all = listed.get(wanted.replica) ?? [];
    const live = all.filter((task) => task.isLive && !task.isFill);
    return [{ wanted, definition, earlier, live, hasEnded: all.some((task) => !task.isLive) }];
  });
}

function planReplica(replica: Replica, at: ReconcileContext, plan: Plan): void {
  const { wanted, definition, earlier, live, awaited } = replica;
  const steady = live.filter((task) => !task.isMoving && isSteady(task, at.now, at.periods.STABLE_SEC));
  const isLater = (task: Task): boolean => isLaterThan(wanted, task);
  const later = laterTask(wanted, live, at.now, at.periods.STABLE_SEC);
  const serving = hasCompleted(definition) ? definition : steady.find(({ hash }) => hash === wanted.hash);
  // Replicas only seem to be missing until all agents are back.
  const makesWay = definition.stopsFirst && at.isSettled && awaited === undefined;

  const whyItEnds = (task: Task): string | undefined => {
    const twin = live.find((other) => other.hash === task.hash && isBetter(other, task));
    if (twin !== undefined && !task.isMoving) return `framework ${twin.framework} runs the same`;
    if (task.isMoving && steady.some(({ hash }) => hash === task.hash)) return "its successor is healthy";
    if (isLater(task)) return undefined;
    if (later !== undefined) return `${later.id} has replaced it`;
    // Two launchers have started the replica, as when the leader changed. The later version stays.
    const rival = definition.stopsFirst ? live.find(isLater) : undefined;
    if (rival !== undefined) return `${rival.id} runs, and must be alone`;
    if (task.hash === wanted.hash) return undefined;
    if (serving !== undefined) return `${serving.id} has replaced it`;
    return makesWay ? `${wanted.id} replaces it` : undefined;
  };
  for (const task of at.leads ? live : []) {
    const why = whyItEnds(task);
    if (why !== undefined) plan.endings.push({ task, why });
  }

  if (later !== undefined) {
    // While this host leads, no other one would restart the replica. But an old version could damage the data of a later one,
    // or repeat work that the later one has completed.
    const mayReturn = !definition.hasVolumes && later.volumes === undefined && !definition.mayComplete;
    // Without a definition, this host would no longer end the remaining tasks.
    if (mayReturn || (at.leads && !live.every(isLater)))
      plan.decisions.set(definition, { standby: `${later.id} runs a later version` });
    else plan.retired.push(definition);
    plan.retired.push(...earlier);
    return;
  }
  plan.decisions.set(definition, decide(definition, replica, at));
  if (awaited !== undefined) plan.queued.push(definition);
  if (serving !== undefined || makesWay) plan.retired.push(...earlier);
  else for (const one of earlier) plan.decisions.set(one, decide(one, replica, at));
}

/** Decides which of two tasks with the same definition stays. All launchers compare the same values. */
function isBetter(one: Task, other: Task): boolean {
  if (one.isMoving) return false;
  if (one.isHealthy !== other.isHealthy) return one.isHealthy;
  return (
    one.generation > other.generation ||
    (one.generation === other.generation && one.framework < other.framework)
  );
}

/** The first rule that applies decides. Until an update reaches a replica, that is restarted with its earlier definition. */
function decide(
  definition: Installed,
  replica: Replica,
  { leader, leads, isSettled, mayLackCompletions, stopping }: ReconcileContext,
): Decision {
  const { wanted, live, awaited } = replica;
  // Without a leader it is unknown which tasks run, so nothing may change.
  if (leader === undefined) return { wait: "no leading master answers" };
  // One task is enough, whichever master launched it. A task on a departing agent needs a successor, so it does not count.
  const same = live.find(({ hash, isMoving }) => hash === definition.hash && !isMoving);
  if (same !== undefined) return leads ? "go" : { standby: `${same.id} runs` };
  if (hasCompleted(definition)) return leads ? "completed" : { standby: "it has completed" };
  const isWanted = definition.id === wanted.id;
  const others = live.filter(({ hash }) => hash !== definition.hash);
  const replaces = ({ hash, generation }: Task): boolean =>
    isWanted ? generation > wanted.declaredAt : hash === wanted.hash || generation > definition.generation;
  // That task takes the place of this definition in a few seconds, unless it fails. A canary needs the old version beside it.
  const justUp = others.find((task) => task.isHealthy && !task.canary && replaces(task));
  if (justUp !== undefined) return { wait: `${justUp.id} has just come up` };
  if (isWanted && awaited !== undefined) return { wait: `${awaited} must be updated first` };
  // Such a service never has two tasks of one replica.
  const other = others[0] ?? stopping?.find((task) => task.replica === wanted.replica);
  if (other !== undefined && (definition.stopsFirst || replica.definition.stopsFirst))
    return { wait: `${other.id} must end first` };
  // One failed check must not bring an old version back.
  const later = others.find((task) => isLaterThan(wanted, task) && !task.canary);
  if (later !== undefined) return { standby: `${later.id} runs a later version` };
  // They may still run the replica.
  if (!isSettled)
    return {
      wait: `${leader.lacking} ${leader.lacking === 1 ? "agent has" : "agents have"} not come back to the new leader`,
    };
  // Its last update decides whether the next try must wait.
  if (replica.hasEnded) return { wait: "its last task has just ended" };
  if (definition.mayComplete && mayLackCompletions)
    return { wait: "another master may know that it has completed" };
  // One host alone starts tasks, so that no replica is started twice.
  return leads ? "start" : { standby: `${leader.address} leads` };
}
