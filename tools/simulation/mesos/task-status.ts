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
  return givenUp(task, removal(task.framework), at);
}

/** A task after an update with which the master gives it up. One that has ended keeps its state. */
export function givenUp(task: Task, update: StatusUpdate, at: number): Task {
  const after = { ...updated(task, update, at), stream: undefined };
  return isTerminal(task.state) ? { ...after, state: task.state } : after;
}

function removal(framework: string): StatusUpdate {
  return {
    state: "TASK_KILLED",
    message: MESSAGES.removed(framework),
    source: "SOURCE_MASTER",
    reason: "REASON_FRAMEWORK_REMOVED",
  };
}

/** Unique id of an update: 16 bytes in base64. */
export function uuidOf({ framework, info }: Task, { state, at, healthy }: Status): string {
  const update = JSON.stringify([framework, info.task_id.value, state, at, healthy]);
  return createHash("md5").update(update).digest("base64");
}

/** Update for a task whose agent an operator has removed. */
export function agentGivenUp(partitionAware: boolean): StatusUpdate {
  return {
    state: partitionAware ? "TASK_GONE_BY_OPERATOR" : "TASK_LOST",
    message: MESSAGES.agentGone,
    source: "SOURCE_MASTER",
    reason: partitionAware ? "REASON_AGENT_REMOVED_BY_OPERATOR" : "REASON_AGENT_REMOVED",
  };
}

/** Update for a task whose agent has unregistered. */
export function agentUnregistered(address: string): StatusUpdate {
  return {
    state: "TASK_LOST",
    message: MESSAGES.agentUnregistered(address),
    source: "SOURCE_MASTER",
    reason: "REASON_AGENT_REMOVED",
  };
}

/** Update for a task whose agent has not answered for too long. */
export function agentRemoved(partitionAware: boolean): StatusUpdate {
  return {
    state: partitionAware ? "TASK_UNREACHABLE" : "TASK_LOST",
    message: MESSAGES.agentSilent,
    source: "SOURCE_MASTER",
    reason: "REASON_AGENT_REMOVED",
  };
}

/** Update for a task of a framework without checkpoints, sent as soon as the agent is disconnected. */
export function agentDisconnected(address: string): StatusUpdate {
  return {
    state: "TASK_LOST",
    message: MESSAGES.agentDisconnected(address),
    source: "SOURCE_MASTER",
    reason: "REASON_AGENT_DISCONNECTED",
  };
}

/** Update for a task that its agent no longer has when it comes back. */
export function unknownToAgent(): StatusUpdate {
  return {
    state: "TASK_LOST",
    message: MESSAGES.taskUnknown,
    source: "SOURCE_MASTER",
    reason: "REASON_RECONCILIATION",
  };
}

/** Update for a task whose framework accepted an offer that had been withdrawn. */
export function offerGone(offer: string): StatusUpdate {
  return {
    state: "TASK_LOST",
    message: MESSAGES.invalidOffer(offer),
    source: "SOURCE_MASTER",
    reason: "REASON_INVALID_OFFERS",
  };
}
