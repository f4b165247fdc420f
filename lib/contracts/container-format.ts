/** How a definition asks for a container like Docker's. This file is part of the agent's bundle, so it imports nothing. */

/** Variable that gives a task process ids of its own, `HOSTNAME` and `/.dockerenv`. Its value is an `Init`. */
export const INIT_VARIABLE = "CDKTF_MESOS_INIT";

/** Process 1 is an init that `follows` the main process to another user, or `stays` with the task's. With `none`, it is the main process. */
export type Init = "follows" | "stays" | "none";

/** Variable of a task whose system calls the agent filters. */
export const SECCOMP_VARIABLE = "CDKTF_MESOS_SECCOMP";

/** The alias `_replicas.NAME` gives the replicas of its service the names `NAME-1`, `NAME-2` and so on, and each an address that stays. */
export const REPLICAS_PREFIX = "_replicas.";

/** The `NAME` of that alias, if it is among these. */
export function containerNameIn(aliases: readonly string[]): string | undefined {
  return aliases.find((alias) => alias.startsWith(REPLICAS_PREFIX))?.slice(REPLICAS_PREFIX.length);
}

/** Variable with the most CPUs that a task may use, like `0.5`. `task-limits.sh` reads this and the next. */
export const CPU_LIMIT_VARIABLE = "CDKTF_MESOS_CPU_LIMIT";

/** Variable with the most processes and threads that a task may have. */
export const PROCESS_LIMIT_VARIABLE = "CDKTF_MESOS_PROCESS_LIMIT";
