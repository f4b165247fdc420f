/** Restarts the services that prepare another one only at their own start, each time that other one has started. */
import type { Installed } from "../model/declared";
import type { Periods } from "../model/periods";
import type { TaskRecord } from "../model/record";
import type { Task } from "../model/view";

export interface RestartFacts {
  readonly tasks: readonly Task[];
  /** Whether replicas wait for room. They would take that of the restarted tasks, which might then fit nowhere. */
  readonly lacksRoom: boolean;
  readonly now: number;
  readonly periods: Periods;
}

/** The frameworks to end now, and what the record must remember. */
export function planRestarts(
  definition: Installed,
  record: TaskRecord,
  { tasks, lacksRoom, now, periods }: RestartFacts,
): { readonly end: readonly string[] } & Pick<TaskRecord, "owesRestarts" | "followers"> {
  const { replica, hash, restarts } = definition;
  const own = tasks.find((task) => task.replica === replica && task.hash === hash && !task.isFill);
  if (own?.state !== "TASK_RUNNING")
    return { end: [], owesRestarts: record.owesRestarts, followers: record.followers };
  // One that is not healthy yet is still starting, or waits for the task that has started.
  const healthy = tasks.filter((task) => task.isHealthy && restarts.includes(task.service));
  const followers = record.owesRestarts ? healthy.map((task) => task.framework) : (record.followers ?? []);
  const waits = lacksRoom && now - own.startedAt < periods.RESTART_SEC;
  return { end: waits ? [] : followers, owesRestarts: undefined, followers: waits ? followers : undefined };
}
