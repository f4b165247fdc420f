import { MESSAGES } from "./messages";
import { memoryLimitOf, type TaskInfo } from "./task-info";

/** How a command ended: exactly one of the two is set. */
export interface Outcome {
  /** Exit code. */
  readonly code?: number;
  /** Signal that killed it. */
  readonly signal?: NodeJS.Signals;
}

/** Memory that a command's executor may use in addition to the task's. */
const EXECUTOR_MIB = 32;

/** States of a task that occur here. */
export type TaskState =
  | "TASK_STAGING"
  | "TASK_STARTING"
  | "TASK_RUNNING"
  | "TASK_KILLING"
  | "TASK_FINISHED"
  | "TASK_FAILED"
  | "TASK_KILLED"
  | "TASK_LOST"
  | "TASK_UNREACHABLE"
  | "TASK_GONE_BY_OPERATOR"
  | "TASK_ERROR";

/** One status update as mesos-execute prints it. */
export interface StatusUpdate {
  readonly state: TaskState;
  readonly message?: string;
  readonly source: "SOURCE_EXECUTOR" | "SOURCE_AGENT" | "SOURCE_MASTER";
  readonly reason?: string;
  readonly healthy?: boolean;
  /** The memory limit that it has tried to exceed. */
  readonly memoryLimitMiB?: number;
  /** The container, if the update is from its executor. */
  readonly container?: ContainerStatus;
}

/** Address and executor of a task's container. */
export interface ContainerStatus {
  readonly address: string;
  /** Its CNI network. Without one it uses its agent's network. */
  readonly network?: string;
  /** Process id of its executor. */
  readonly pid: number;
}

/** The C library's names of signals. */
const SIGNAL_NAMES: Readonly<Partial<Record<NodeJS.Signals, string>>> = {
  SIGHUP: "Hangup",
  SIGINT: "Interrupt",
  SIGQUIT: "Quit",
  SIGABRT: "Aborted",
  SIGKILL: "Killed",
  SIGSEGV: "Segmentation fault",
  SIGTERM: "Terminated",
};

/** Lines that mesos-execute prints for an update. */
export function formatUpdate(
  { state, message, source, reason, healthy, memoryLimitMiB: limit }: StatusUpdate,
  task: string,
): string[] {
  return [
    MESSAGES.update(state, task),
    ...(message === undefined ? [] : [`  message: '${message}'`]),
    `  source: ${source}`,
    ...(reason === undefined ? [] : [`  reason: ${reason}`]),
    ...(healthy === undefined ? [] : [`  healthy?: ${healthy ? 1 : 0}`]),
    ...(limit === undefined ? [] : [`  ${MESSAGES.memoryViolation(limit)}`]),
  ];
}

/**
 * Last update of a task whose command has ended.
 *
 * @param killed whether it ended because it was killed
 */
export function terminalUpdate({ code, signal }: Outcome, killed: boolean): StatusUpdate {
  const message =
    signal === undefined
      ? MESSAGES.exitedWith(code ?? 0)
      : MESSAGES.terminatedBy(SIGNAL_NAMES[signal] ?? signal);
  const state = killed ? "TASK_KILLED" : code === 0 ? "TASK_FINISHED" : "TASK_FAILED";
  return { state, message, source: "SOURCE_EXECUTOR" };
}

/** Update for a container that could not be started. */
export function launchFailure(why: string): StatusUpdate {
  return {
    state: "TASK_FAILED",
    message: MESSAGES.launchFailed(why),
    source: "SOURCE_AGENT",
    reason: "REASON_CONTAINER_LAUNCH_FAILED",
  };
}

/** Update for a task that is killed before its executor has started. */
export function killedEarly(): StatusUpdate {
  return {
    state: "TASK_KILLED",
    message: MESSAGES.killedEarly,
    source: "SOURCE_AGENT",
    reason: "REASON_TASK_KILLED_DURING_LAUNCH",
  };
}

/** Update for a task that the master refuses. */
export function taskError(message: string): StatusUpdate {
  return { state: "TASK_ERROR", message, source: "SOURCE_MASTER", reason: "REASON_TASK_INVALID" };
}

/** Update for a container that has exceeded its memory limit, which is the task's plus the executor's. */
export function memoryExceeded(task: TaskInfo): StatusUpdate {
  const memoryLimitMiB = memoryLimitOf(task) + EXECUTOR_MIB;
  return {
    state: "TASK_FAILED",
    message: MESSAGES.memoryExceeded,
    source: "SOURCE_AGENT",
    reason: "REASON_CONTAINER_LIMITATION_MEMORY",
    memoryLimitMiB,
  };
}

/** Update with the result of a health check. */
export function healthUpdate(healthy: boolean): StatusUpdate {
  return {
    state: "TASK_RUNNING",
    source: "SOURCE_EXECUTOR",
    reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED",
    healthy,
  };
}
