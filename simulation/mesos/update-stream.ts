/**
 * How updates get from an agent to a framework. The agent sends one update of a task at a time, and repeats it until the framework has
 * acknowledged it. The leader knows only what has been sent.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/task_status_update_manager.cpp
 */
import type { ClusterEffect, Happening } from "./cluster-event";
import { type ClusterState, type Framework, isTerminal, type Status, type Task } from "./cluster-state";
import { replaceFramework, type Transition, still, sendUpdate, then } from "./state-changes";
import { updated, uuidOf } from "./task-status";

type Of<Kind extends Happening["kind"]> = Extract<Happening, { kind: Kind }>;

/**
 * How long an agent waits before it repeats an update, at first and at most, in seconds.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/constants.hpp `STATUS_UPDATE_RETRY_INTERVAL_MIN`
 */
export const REPEAT_SEC = { first: 10, most: 600 };

/** A task as its agent knows it. */
export function knownToAgent(task: Task): Task {
  return { ...task, ...task.stream?.latest };
}

/** A task whose agent has one more update to send. Nothing follows a task's last update. */
export function queued(task: Task, status: Status): Task {
  const known = knownToAgent(task);
  if (isTerminal(known.state)) return task;
  const { state, statuses, reported } = updated(known, status, status.at);
  const { waiting = [], sends = 0 } = task.stream ?? {};
  return { ...task, stream: { waiting: [...waiting, status], sends, latest: { state, statuses, reported } } };
}

/** Handles an update that an agent has got from an executor, or has made itself. */
export function status(state: ClusterState, event: Of<"status">): Transition {
  const update: Status = { ...event.update, at: event.madeAt ?? event.at };
  const found = find(state, event);
  if (found === undefined) return still(notedByAgents(state, event, update));
  const task = queued(found.task, update);
  if (task === found.task) return still(state);
  const after = replaceTask(state, found.framework, task);
  return task.stream?.waiting.length === 1 ? send(after, event) : still(after);
}

/** Handles an acknowledgement. The leader keeps an ended task among the framework's tasks until this comes for its last update. */
export function acknowledge(state: ClusterState, event: Of<"acknowledge">): Transition {
  const found = find(state, event);
  if (found === undefined || !isReachable(state, found.task)) return still(state);
  const { framework, task } = found;
  const { stream } = task;
  const [first = task.reported, ...waiting] = stream?.waiting ?? [];
  if (first === undefined || uuidOf(task, first) !== event.uuid) return still(state);
  if (!isTerminal(first.state))
    return stream
      ? send(replaceTask(state, framework, { ...task, stream: { ...stream, waiting } }), event)
      : still(state);
  const tasks = framework.tasks.filter((other) => other !== task);
  const completed = [...framework.completed, { ...task, stream: undefined }];
  return still(replaceFramework(state, { ...framework, tasks, completed }));
}

/** Repeats an update, unless it has been acknowledged or sent again meanwhile. */
export function repeated(state: ClusterState, event: Of<"repeat">): Transition {
  if (find(state, event)?.task.stream?.sends !== event.sends) return still(state);
  return send(state, event, Math.min(2 * event.afterSec, REPEAT_SEC.most));
}

/**
 * Sends all unacknowledged updates again. An agent does that when it has registered again, and whenever any framework has subscribed
 * again.
 *
 * @param agent id of the only agent that does it
 */
export function resume(state: ClusterState, agent?: string): Transition {
  return state.frameworks
    .flatMap(({ tasks }) => tasks)
    .filter((task) => task.stream?.waiting.length && (agent === undefined || task.agent === agent))
    .reduce(
      (soFar, { framework, info }) =>
        then(soFar, (now) => send(now, { framework, task: info.task_id.value })),
      still(state),
    );
}

interface TaskName {
  readonly framework: string;
  readonly task: string;
}

/** Sends the oldest unacknowledged update of a task. */
function send(state: ClusterState, name: TaskName, afterSec = REPEAT_SEC.first): Transition {
  const found = find(state, name);
  const stream = found?.task.stream;
  const first = stream?.waiting[0];
  if (!found || !stream || !first || !isReachable(state, found.task)) return still(state);
  const { framework, task } = found;
  const sends = stream.sends + 1;
  const again: ClusterEffect = {
    kind: "later",
    afterSec,
    event: { kind: "repeat", framework: name.framework, task: name.task, sends, afterSec },
  };
  const sent = replaceTask(state, framework, { ...task, stream: { ...stream, sends } });
  return then(receive(sent, knownToAgent(task), first), (now) => ({ state: now, effects: [again] }));
}

/**
 * Handles an update at the leader, which passes it on even if it does not list the task.
 *
 * @param known the task as its agent knows it. The leader shows that state from now on, which can be ahead of the update
 */
export function receive(state: ClusterState, known: Task, update: Status): Transition {
  const framework = state.frameworks.find(({ id }) => id === known.framework);
  if (framework === undefined) return still(state);
  const effects = sendUpdate(framework, known, update, uuidOf(known, update));
  const task = framework.tasks.find(({ info }) => info.task_id.value === known.info.task_id.value);
  if (task === undefined) return { state, effects };
  const after = {
    ...updated(task, update, update.at),
    state: isTerminal(task.state) ? task.state : known.state,
  };
  return { state: replaceTask(state, framework, after), effects };
}

function isReachable({ agents }: ClusterState, task: Task): boolean {
  return agents.some(({ id, downSince }) => id === task.agent && downSince === undefined);
}

/** Records an update with agents that have not registered again. The leader learns of it when they do. */
function notedByAgents(state: ClusterState, name: TaskName, update: Status): ClusterState {
  const noted = (task: Task) => (isNamed(task, name) ? knownToAgent(queued(task, update)) : task);
  const recovered = state.recovered.map(({ agent, frameworks }) => ({
    agent,
    frameworks: frameworks.map((framework) => ({ ...framework, tasks: framework.tasks.map(noted) })),
  }));
  return { ...state, recovered };
}

function find(state: ClusterState, name: TaskName): { framework: Framework; task: Task } | undefined {
  const framework = state.frameworks.find(({ id }) => id === name.framework);
  const task = framework?.tasks.find((other) => isNamed(other, name));
  return framework && task && { framework, task };
}

function isNamed({ framework, info }: Task, name: TaskName): boolean {
  return framework === name.framework && info.task_id.value === name.task;
}

function replaceTask(state: ClusterState, framework: Framework, task: Task): ClusterState {
  const tasks = framework.tasks.map((other) => (other.info === task.info ? task : other));
  return replaceFramework(state, { ...framework, tasks });
}
