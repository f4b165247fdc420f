/** Recognises a task that the kernel has ended because it, or its agent, ran out of memory. */
import { parseJson } from "../../runtime/model/definition";
import type { StatusV1, TaskV1 } from "../../runtime/model/mesos-json";

export const AGENT_OUT_OF_MEMORY =
  "killed because its agent ran out of memory; reserve more with 'memoryMiB'";

/**
 * Whether the container of a running task with `memoryLimitMiB` has ended in that way. Mesos notices only a task's own limit. But agents
 * have the kernel end the executor too (`machines/agent/start/limits.ts`), which otherwise only someone who kills it by hand does.
 */
export function isKilledByAgent({ reason, message }: Pick<StatusV1, "reason" | "message">): boolean {
  return reason === "REASON_EXECUTOR_TERMINATED" && message === "Executor terminated";
}

/** The memory that Mesos adds to the limit of a task for its executor, in MiB. */
const EXECUTOR_MIB = 32;

/**
 * The message for a task that has exceeded its own limit, which it names as the user has declared it. With version 2 of control groups,
 * Mesos' message has no limit, and `limitation` has that of the whole container, or 0 if the agent could not read it.
 */
export function exceededLimit(limitation: StatusV1["limitation"]): string | undefined {
  const limit = limitation?.resources?.[0];
  if (limit?.name !== "mem") return undefined;
  const declared = (limit.scalar?.value ?? 0) - EXECUTOR_MIB;
  return declared > 0 ? `Memory limit exceeded: ${declared} MiB` : "Memory limit exceeded";
}

/** Reads the limit in an update, which is like `mem:532`, or the JSON that `mesos-execute` has printed. */
export function parseLimitation(text = ""): StatusV1["limitation"] {
  const [, name, value] = /^(\w+):([\d.]+)/.exec(text) ?? [];
  return { resources: name === undefined ? parseJson(text) : [{ name, scalar: { value: Number(value) } }] };
}

export type Status = StatusV1 & { readonly isKilledByAgent?: boolean };

/** The statuses of a task, in which an end for lack of memory has our own message. */
export function statusesOf({ statuses = [], limits }: TaskV1): readonly Status[] {
  const mayHaveGrown = limits !== undefined && statuses.some(({ state }) => state === "TASK_RUNNING");
  return statuses.map((status) => {
    if (mayHaveGrown && isKilledByAgent(status))
      return { ...status, message: AGENT_OUT_OF_MEMORY, isKilledByAgent: true };
    const message = exceededLimit(status.limitation);
    return message === undefined ? status : { ...status, message };
  });
}
