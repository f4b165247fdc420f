/** Recognises a task that the kernel has ended because its agent ran out of memory. */
import type { StatusV1, TaskV1 } from "./mesos-json";

export const AGENT_OUT_OF_MEMORY =
  "killed because its agent ran out of memory; reserve more with 'memoryMiB'";

/**
 * Whether the container of a running task with `memoryLimitMiB` has ended in that way. Mesos notices only a task's own limit. But agents
 * have the kernel end the executor too (`task-limits.sh`), which otherwise only someone who kills it by hand does.
 */
export function isKilledByAgent({ reason, message }: Pick<StatusV1, "reason" | "message">): boolean {
  return reason === "REASON_EXECUTOR_TERMINATED" && message === "Executor terminated";
}

/** The statuses of a task, in which such an end has our words as its message. */
export function statusesOf({ statuses = [], limits }: TaskV1): readonly StatusV1[] {
  if (limits === undefined || statuses.every(({ state }) => state !== "TASK_RUNNING")) return statuses;
  return statuses.map((status) =>
    isKilledByAgent(status) ? { ...status, message: AGENT_OUT_OF_MEMORY } : status,
  );
}
