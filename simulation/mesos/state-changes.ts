import type { ClusterEffect, Message } from "./cluster-event";
import type { ClusterState, Framework, Offer, Status, Task } from "./cluster-state";

/** A new state, and the actions that the change requires. */
export interface Transition {
  readonly state: ClusterState;
  readonly effects: readonly ClusterEffect[];
}

/** A transition that requires no action. */
export function still(state: ClusterState): Transition {
  return { state, effects: [] };
}

/** Two transitions in a row. */
export function then(first: Transition, next: (state: ClusterState) => Transition): Transition {
  const { state, effects } = next(first.state);
  return { state, effects: [...first.effects, ...effects] };
}

/** The state with a new version of one framework. */
export function replaceFramework(state: ClusterState, framework: Framework): ClusterState {
  const frameworks = state.frameworks.map((other) => (other.id === framework.id ? framework : other));
  return { ...state, frameworks };
}

/** The state without some offers. */
export function withdraw(state: ClusterState, which: (offer: Offer) => boolean): ClusterState {
  return { ...state, offers: state.offers.filter((offer) => !which(offer)) };
}

/** The action that sends a message to a process. */
export function tell(process: number, message: Message): ClusterEffect {
  return { kind: "tell", process, message };
}

/**
 * The action that sends an update to a framework's process, if one is connected.
 *
 * @param uuid absent for an update of the master, which is never repeated
 */
export function sendUpdate(
  { process }: Framework,
  task: Task,
  update: Status,
  uuid?: string,
): ClusterEffect[] {
  if (process === undefined) return [];
  const { info, agent, container } = task;
  return [tell(process, { kind: "update", task: info.task_id.value, agent, container, update, uuid })];
}
