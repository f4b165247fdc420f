import type { ClusterEffect, Happening } from "./cluster-event";
import {
  ClusterRules,
  ClusterState,
  Framework,
  FrameworkInfo,
  isConnected,
  isLive,
  Leader,
  Task,
} from "./cluster-state";
import { MESSAGES } from "./messages";
import { contains, resourcesOf } from "./resources";
import { StatusUpdate, taskError } from "./status-update";
import { replaceFramework, type Transition, still, tell, sendUpdate, then, withdraw } from "./state-changes";
import { buried, givenUp, offerGone } from "./task-status";
import { validationProblem } from "./task-validation";
import { resume } from "./update-stream";

type Of<Kind extends Happening["kind"]> = Extract<Happening, { kind: Kind }>;

/** How many removed frameworks the leader remembers, and each agent. */
export const REMEMBERED = 50;

/** Subscribes a process as a new framework, or as the one it was before. Without a leader it gets no answer. */
export function subscribe(state: ClusterState, event: Of<"subscribe">): Transition {
  const { leader } = state;
  if (leader === undefined || event.at < state.silentUntil) return { state, effects: [] };
  const { process, framework: id, info, suppressed = false, at } = event;
  const known = state.frameworks.find((framework) => framework.id === id);
  const refuse = (text: string): Transition => ({ state, effects: [tell(process, { kind: "error", text })] });
  // the id of a removed framework is refused for good, so its process exits with 1
  if (state.removed.some((framework) => framework.id === id)) return refuse(MESSAGES.frameworkRemoved);
  if (known && known.info.principal !== info.principal) return refuse(MESSAGES.otherPrincipal);
  const framework = known
    ? reconnected(updatedBy(known, info), process, at)
    : newFramework(state, leader, event);
  const after = known
    ? replaceFramework(
        withdraw(state, (offer) => offer.framework === id),
        { ...framework, suppressed },
      )
    : {
        ...state,
        frameworks: [...state.frameworks, { ...framework, suppressed }],
        issued: { ...state.issued, frameworks: state.issued.frameworks + 1 },
      };
  const subscribed = tell(process, { kind: "subscribed", framework: framework.id });
  const replaced = known?.process === process ? undefined : known?.process;
  const ended = replaced === undefined ? [] : [tell(replaced, { kind: "error", text: MESSAGES.failedOver })];
  return then({ state: after, effects: [subscribed, ...ended] }, id === undefined ? still : resume);
}

/** Launches a framework's task with an offer, or refuses to. Another framework may have a task of the same id. */
export function accept(state: ClusterState, event: Of<"accept">, rules: ClusterRules): Transition {
  const framework = state.frameworks.find(({ id }) => id === event.framework);
  if (framework?.process === undefined) return { state, effects: [] };
  const { process } = framework;
  const offer = state.offers.find(({ id, framework: owner }) => id === event.offer && owner === framework.id);
  const agent = state.agents.find(({ id }) => id === offer?.agent);
  const freed = withdraw(state, (other) => other.id === event.offer);
  const id = event.task.task_id.value;
  const refuse = (update: StatusUpdate): Transition => ({
    state: freed,
    effects: [
      tell(process, { kind: "update", task: id, agent: offer?.agent, update: { ...update, at: event.at } }),
    ],
  });
  if (offer === undefined || agent === undefined || !isConnected(agent))
    return refuse(offerGone(event.offer));
  const resources = resourcesOf(event.task);
  const problem =
    framework.info.refusal ??
    event.refusal ??
    validationProblem(event.task) ??
    (contains(offer.resources, resources) ? undefined : MESSAGES.tooLittle(id));
  // a refused task is in no list afterwards
  if (problem !== undefined) return refuse(taskError(problem));
  const task: Task = {
    info: event.task,
    framework: framework.id,
    agent: agent.id,
    machine: agent.machine,
    resources,
    container: event.container,
    state: "TASK_STAGING",
    statuses: [],
  };

  const launched = {
    ...framework,
    tasks: [...framework.tasks, task],
    refused: { ...framework.refused, [agent.id]: event.at + rules.refuseSec },
  };
  return {
    state: replaceFramework(freed, launched),
    effects: [{ kind: "launch", machine: agent.machine, framework: framework.id, task: event.task }],
  };
}

/** Declines an offer for a framework, which then gets no more: mesos-execute suppresses them for good. */
export function decline(state: ClusterState, event: Of<"decline">, rules: ClusterRules): Transition {
  const offer = state.offers.find(({ id, framework }) => id === event.offer && framework === event.framework);
  const framework = state.frameworks.find(({ id }) => id === event.framework);
  if (offer === undefined || framework === undefined) return { state, effects: [] };
  const after: Framework = {
    ...framework,
    suppressed: true,
    // planned for the first offer only
    info: { ...framework.info, offered: framework.info.offered === "nothing" ? "nothing" : undefined },
    refused: { ...framework.refused, [offer.agent]: event.at + rules.refuseSec },
  };
  return {
    state: replaceFramework(
      withdraw(state, ({ id }) => id === offer.id),
      after,
    ),
    effects: [],
  };
}

/** Kills a framework's task at the framework's request. */
export function kill(state: ClusterState, event: Of<"kill">): Transition {
  const framework = state.frameworks.find(({ id }) => id === event.framework);
  const effects = (framework?.tasks ?? []).map(({ machine, info }): ClusterEffect => ({
    kind: "kill",
    machine,
    framework: event.framework,
    task: info.task_id.value,
  }));
  return { state, effects };
}

/** Handles the end of a process's connection. Without a failover timeout, its framework and tasks end too. */
export function disconnect(state: ClusterState, event: Of<"disconnect">): Transition {
  const framework = state.frameworks.find(({ process }) => process === event.process);
  if (framework === undefined) return { state, effects: [] };
  if (!framework.info.failoverSec) return remove(state, framework, event.at);
  const idle = withdraw(state, (offer) => offer.framework === framework.id);
  return {
    state: replaceFramework(idle, { ...framework, process: undefined, active: false }),
    effects: [],
  };
}

/** Ends a framework for an operator. A mesos-execute still runs, and will try to subscribe again. */
export function teardown(state: ClusterState, event: Of<"teardown">): Transition {
  const framework = state.frameworks.find(({ id }) => id === event.framework);
  if (framework === undefined) return { state, effects: [] };
  const removed = remove(state, framework, event.at);
  const closed =
    framework.process === undefined ? [] : [tell(framework.process, { kind: "closed", orderly: true })];
  return { state: removed.state, effects: [...removed.effects, ...closed] };
}

/** Removes a framework. For the master its tasks have ended before they really end on their agents. */
export function remove(state: ClusterState, framework: Framework, at: number): Transition {
  const bury = (task: Task) => buried(task, at);
  const gone: Framework = {
    ...framework,
    process: undefined,
    active: false,
    unregisteredAt: at,
    tasks: [],
    unreachable: [],
    completed: [...framework.completed, ...[...framework.unreachable, ...framework.tasks].map(bury)],
  };
  const rest = withdraw(state, (offer) => offer.framework === framework.id);
  return {
    state: {
      ...rest,
      frameworks: rest.frameworks.filter(({ id }) => id !== framework.id),
      removed: [...rest.removed, gone].slice(-REMEMBERED),
    },
    // an agent may run a task of it that the leader does not list
    effects: state.agents.map(({ machine }) => ({ kind: "shutdown", machine, framework: framework.id })),
  };
}

/** Ends a framework's tasks on an agent. */
export function loseAgent(
  framework: Framework,
  { agent, update, at }: { readonly agent: string; readonly update: StatusUpdate; readonly at: number },
): { framework: Framework; effects: readonly ClusterEffect[] } {
  const lost = framework.tasks.filter((task) => task.agent === agent);
  const after = (tasks: readonly Task[]) => tasks.map((task) => givenUp(task, update, at));
  const mayComeBack = (task: Task) => update.reason === "REASON_AGENT_REMOVED" && isLive(task);
  return {
    framework: {
      ...framework,
      tasks: framework.tasks.filter((task) => task.agent !== agent),
      unreachable: [...framework.unreachable, ...after(lost.filter(mayComeBack))],
      completed: [...framework.completed, ...after(lost.filter((task) => !mayComeBack(task)))],
    },
    effects: lost.flatMap((task) => sendUpdate(framework, task, { ...update, at })),
  };
}

/** A framework after another process has subscribed for it. Its user, principal and checkpointing cannot change. */
function updatedBy(
  framework: Framework,
  { name, labels, failoverSec, partitionAware }: FrameworkInfo,
): Framework {
  return { ...framework, info: { ...framework.info, name, labels, failoverSec, partitionAware } };
}

function reconnected(framework: Framework, process: number, at: number): Framework {
  return {
    ...framework,
    process,
    active: true,
    recovered: false,
    suppressed: false,
    registeredAt: framework.registeredAt || at,
    reregisteredAt: at,
  };
}

function newFramework(
  state: ClusterState,
  leader: Leader,
  { process, framework, info, at }: { process: number; framework?: string; info: FrameworkInfo; at: number },
): Framework {
  // a leader that does not know the framework lets it keep its id
  const isTaken = [...state.frameworks, ...state.removed].some(({ id }) => id === framework);
  const fresh = `${leader.id}-${String(state.issued.frameworks).padStart(4, "0")}`;
  const retained = isTaken ? undefined : framework;
  return {
    id: retained ?? fresh,
    info,
    process,
    active: true,
    recovered: false,
    suppressed: false,
    refused: {},
    registeredAt: at,
    reregisteredAt: retained === undefined ? undefined : at,
    unregisteredAt: 0,
    tasks: [],
    unreachable: [],
    completed: [],
  };
}
