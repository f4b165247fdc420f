import { createHash } from "node:crypto";
import { isTerminal, Status, Task } from "./cluster-state";
import { MESSAGES } from "./messages";
import type { StatusUpdate } from "./status-update";

/** A task after an update. Of several statuses in a row with the same state, only the newest is kept. */
export function updated(task: Task, update: StatusUpdate, at: number): Task {
  const status: Status = { ...update, at };
  const before = task.statuses.at(-1)?.state === update.state ? task.statuses.slice(0, -1) : task.statuses;
  const reported = update.source === "SOURCE_MASTER" ? task.reported : status;
  return { ...task, state: update.state, statuses: [...before, status], reported };
}

/** A task after its framework was removed. It gets the last status TASK_KILLED, even if it had ended before. */
export function buried(task: Task, at: number): Task {
  const removal = fromMaster("TASK_KILLED", MESSAGES.removed(task.framework), "REASON_FRAMEWORK_REMOVED");
  return givenUp(task, removal, at);
}

/** A task after an update with which the master gives it up. One that has ended keeps its state. */
export function givenUp(task: Task, update: StatusUpdate, at: number): Task {
  const after = { ...updated(task, update, at), stream: undefined };
  return isTerminal(task.state) ? { ...after, state: task.state } : after;
}

function fromMaster(state: StatusUpdate["state"], message: string, reason: string): StatusUpdate {
  return { state, message, source: "SOURCE_MASTER", reason };
}

/** Unique id of an update: 16 bytes in base64. */
export function uuidOf({ framework, info }: Task, { state, at, healthy }: Status): string {
  const update = JSON.stringify([framework, info.task_id.value, state, at, healthy]);
  return createHash("md5").update(update).digest("base64");
}

/** Update for a task whose agent an operator has removed. */
export function agentGivenUp(partitionAware: boolean): StatusUpdate {
  return partitionAware
    ? fromMaster("TASK_GONE_BY_OPERATOR", MESSAGES.agentGone, "REASON_AGENT_REMOVED_BY_OPERATOR")
    : fromMaster("TASK_LOST", MESSAGES.agentGone, "REASON_AGENT_REMOVED");
}

/** Update for a task whose agent has unregistered. */
export function agentUnregistered(address: string): StatusUpdate {
  return fromMaster("TASK_LOST", MESSAGES.agentUnregistered(address), "REASON_AGENT_REMOVED");
}

/** Update for a task whose agent has not answered for too long. */
export function agentRemoved(partitionAware: boolean): StatusUpdate {
  const state = partitionAware ? "TASK_UNREACHABLE" : "TASK_LOST";
  return fromMaster(state, MESSAGES.agentSilent, "REASON_AGENT_REMOVED");
}

/** Update for a task of a framework without checkpoints, sent as soon as the agent is disconnected. */
export function agentDisconnected(address: string): StatusUpdate {
  return fromMaster("TASK_LOST", MESSAGES.agentDisconnected(address), "REASON_AGENT_DISCONNECTED");
}

/**
 * Update for a task that its agent no longer has when it comes back, or has never got.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/slave.cpp `Slave::reregistered`
 */
export function unknownToAgent(): StatusUpdate {
  return {
    state: "TASK_LOST",
    message: MESSAGES.taskUnknown,
    source: "SOURCE_AGENT",
    reason: "REASON_RECONCILIATION",
  };
}

/** Update for a task whose framework accepted an offer that had been withdrawn. */
export function offerGone(offer: string): StatusUpdate {
  return fromMaster("TASK_LOST", MESSAGES.invalidOffer(offer), "REASON_INVALID_OFFERS");
}
