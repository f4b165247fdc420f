import { isSteady, type Task } from "../model/view";

/**
 * The tasks of a service that get new connections: the healthy ones, or else those that run, as some must be reached to become healthy.
 * A task without a health check is healthy before it listens, so it waits until it is steady, unless no other serves.
 *
 * @param leaving frameworks that are about to end
 */
export function targetsOf<One extends Task>(
  tasks: readonly One[],
  leaving: ReadonlySet<string>,
  now: number,
  stableSec: number,
): One[] {
  const running = tasks.filter(({ state, framework }) => state === "TASK_RUNNING" && !leaving.has(framework));
  const healthy = running.filter(({ isHealthy }) => isHealthy);
  const proven = healthy.filter((task) => task.checkPassed === true || isSteady(task, now, stableSec));
  return [proven, healthy].find((some) => some.length > 0) ?? running;
}
