import { isSteady, type Task } from "../../runtime/model/view";

/**
 * The tasks of a service that get new connections: the healthy ones, or else those that run, as some must be reached to become healthy.
 * A task without a health check is healthy before it listens, so it waits until it is steady, unless no other serves. So does a canary.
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
  const proven = healthy.filter(
    (task) => (task.checkPassed === true && !task.canary) || isSteady(task, now, stableSec),
  );
  return [latestOf(proven), healthy].find((some) => some.length > 0) ?? running;
}

/** Of two tasks of one replica, the earlier is about to end. It drains from now on, and returns if its successor fails. */
function latestOf<One extends Task>(tasks: readonly One[]): One[] {
  const inOrder = tasks.toSorted((a, b) => a.startedAt - b.startedAt);
  return [...new Map(inOrder.map((task) => [task.replica, task])).values()];
}
