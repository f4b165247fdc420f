import { leastReplicas } from "../task/properties/task-autoscaling";
import type { TaskSettings } from "../task/properties/task-rules";
import type { NamedTask } from "./monitoring-props";

/** A task with all that the rules need to know about it. */
export interface WatchedTask extends NamedTask {
  readonly copies: number;
  /** Whether its replicas stay ended once they exit with 0. */
  readonly mayComplete?: boolean;
  /** Watched tasks to which it has a link, except those that also need it. */
  readonly needs: readonly string[];
  /** Watched tasks that need it, directly or through others. */
  readonly affects: readonly string[];
}

/**
 * Completes tasks with their replicas and links.
 *
 * @param specs the tasks of this stack; others may be in another one
 */
export function watchedTasks(
  tasks: readonly NamedTask[],
  specs: readonly Pick<TaskSettings, "taskName" | "replicas" | "autoscaling" | "links" | "mayComplete">[],
): WatchedTask[] {
  const names = tasks.map(({ taskName }) => taskName);
  const specOf = new Map(specs.map((spec) => [spec.taskName, spec]));
  const links = new Map(
    names.map((name) => {
      const targets = new Set(specOf.get(name)?.links.map(({ taskName }) => taskName));
      return [name, names.filter((other) => targets.has(other))];
    }),
  );
  const linked = (name: string) => links.get(name) ?? [];
  const reached = new Map(names.map((name) => [name, reachedFrom(name, linked)]));
  const reaches = (from: string, to: string) => reached.get(from)?.has(to) === true;
  return tasks.map(({ taskName, copies, metricsPort, fixedAddress }) => ({
    taskName,
    metricsPort,
    fixedAddress,
    copies: copies ?? leastReplicas(specOf.get(taskName) ?? {}),
    mayComplete: specOf.get(taskName)?.mayComplete,
    // Tasks that need each other would each explain the other's failure, and none would be reported.
    needs: linked(taskName).filter((other) => !reaches(other, taskName)),
    affects: names.filter((other) => other !== taskName && reaches(other, taskName)),
  }));
}

function reachedFrom(name: string, linked: (name: string) => readonly string[]): ReadonlySet<string> {
  const found = new Set(linked(name));
  // a set also visits what is added on the way
  for (const one of found) for (const next of linked(one)) found.add(next);
  return found;
}
