import type { ClusterEffect, Happening } from "./cluster-event";
import type { ClusterState, Framework, Task } from "./cluster-state";
import type { StatusUpdate } from "./status-update";
import { updated } from "./task-life";

/**
 * How long an agent waits before it repeats an update that no framework acknowledges, at first and at most, in seconds.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/constants.hpp `STATUS_UPDATE_RETRY_INTERVAL_MIN`
 */
const REPEAT_SEC = { first: 10, most: 600 };

/**
 * A task without a mesos-execute after an update. Its agent sends the leader one update at a time, and the next one only when a
 * framework has acknowledged the last. So the leader learns of the first at once, and of the state after later ones when the first
 * is repeated.
 */
export function updatedUnheard(task: Task, update: StatusUpdate, at: number): Task {
  const { state, statuses, reported } = updated(knownToAgent(task), update, at);
  const unheard = { state, statuses, reported };
  return task.unheard === undefined ? { ...task, ...unheard, unheard } : { ...task, unheard };
}

/** A task as its agent knows it. */
export function knownToAgent({ unheard, ...task }: Task): Task {
  return { ...task, ...unheard };
}

/** Schedules when an agent first repeats its update on a task, if that is the first one that nobody acknowledges. */
export function repeatLater(before: Framework, after: Framework, task: string): ClusterEffect[] {
  const isUnheard = ({ tasks }: Framework) =>
    tasks.some(({ info, unheard }) => info.task_id.value === task && unheard !== undefined);
  return isUnheard(after) && !isUnheard(before) ? [repeatAfter(after.id, task, REPEAT_SEC.first)] : [];
}

/** Handles an update that an agent repeats. It has the latest state of its task. */
export function repeated(
  state: ClusterState,
  { framework: id, task: name, afterSec }: Extract<Happening, { kind: "repeat" }>,
): { state: ClusterState; effects: readonly ClusterEffect[] } {
  const framework = state.frameworks.find((other) => other.id === id);
  const isIt = ({ info, unheard }: Task) => info.task_id.value === name && unheard !== undefined;
  if (!framework?.tasks.some(isIt)) return { state, effects: [] };
  const tasks = framework.tasks.map((task) =>
    isIt(task) ? { ...task, state: task.unheard?.state ?? task.state } : task,
  );
  const frameworks = state.frameworks.map((other) => (other === framework ? { ...framework, tasks } : other));
  const next = repeatAfter(id, name, Math.min(2 * afterSec, REPEAT_SEC.most));
  return { state: { ...state, frameworks }, effects: [next] };
}

function repeatAfter(framework: string, task: string, afterSec: number): ClusterEffect {
  return { kind: "later", afterSec, event: { kind: "repeat", framework, task, afterSec } };
}
