/** Some services prepare another one, but only when they start. This restarts these followers each time that other service has started. */
import type { Periods } from "../../runtime/model/periods";
import type { Task } from "../../runtime/model/view";
import type { Installed } from "../model/declared";
import type { Restarts } from "../model/record";

export interface RestartFacts {
  readonly tasks: readonly Task[];
  /** Whether replicas wait for capacity. They would take that of the restarted tasks, which might then fit nowhere. */
  readonly lacksCapacity: boolean;
  readonly now: number;
  readonly periods: Periods;
}

/** The remaining work. Followers stay in it until they have ended, which takes a while with routes. */
export function nextRestarts(
  { replica, hash, restarts: services }: Installed,
  restarts: Restarts,
  { tasks, lacksCapacity, now, periods }: RestartFacts,
): Restarts | undefined {
  // During a move, it is the successor that must be prepared.
  const own = tasks.find(
    (task) =>
      task.replica === replica &&
      task.hash === hash &&
      task.state === "TASK_RUNNING" &&
      !task.isFill &&
      !task.isMoving,
  );
  const { stage } = restarts;
  if (stage !== "ending" && own === undefined) return restarts;
  // One that is not healthy yet is still starting, or waits for the task that has started.
  const isFollower = (task: Task): boolean =>
    stage === "starting"
      ? task.isHealthy && services.includes(task.service)
      : restarts.followers.includes(task.framework);
  const followers = tasks.filter(isFollower).map((task) => task.framework);
  const waits = stage !== "ending" && lacksCapacity && now - (own?.startedAt ?? 0) < periods.RESTART_SEC;
  return followers.length === 0 ? undefined : { stage: waits ? "waiting" : "ending", followers };
}
