/**
 * Decides which replicas have completed. When in doubt, a replica runs again: that does less harm than a server that stays down.
 *
 * Only `TASK_FINISHED` counts. Mesos reports `TASK_KILLED` for a task that it has stopped, whatever its exit code, and the agent's
 * `supervise-task` turns an exit after any other SIGTERM into a failure.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/launcher/executor.cpp `CommandExecutor::reaped`
 */
import type { Task } from "../../runtime/model/view";
import { type Completion, isFinal } from "../model/completion";
import type { Installed, Service, Wanted } from "../model/declared";

/** A completion as a master shares it, with the definition that it wants. */
export interface Shared extends Pick<Wanted, "id" | "replica" | "hash" | "declaredAt"> {
  readonly completion: Completion;
}

/** Whether an exit with 0 fails an update: the version before served requests, and this one has not taken them over. */
export function mustServe({ hasPrevious, wanted }: Service, definition: Installed): boolean {
  return hasPrevious && definition.isRouted === true && wanted.some(({ id }) => id === definition.id);
}

/** Whether another task runs a definition, as during a move. The end of that task decides then. */
export function runsElsewhere(
  { replica, hash }: Pick<Installed, "replica" | "hash">,
  framework: string,
  tasks: readonly Task[],
): boolean {
  return tasks.some(
    (task) =>
      task.replica === replica &&
      task.hash === hash &&
      task.isLive &&
      !task.isFill &&
      task.framework !== framework,
  );
}

/** Whether the exit with 0 of the task in this framework completes its replica. */
export function completes(
  service: Service,
  definition: Installed,
  framework: string,
  tasks: readonly Task[],
): boolean {
  return (
    !service.isStopped && !mustServe(service, definition) && !runsElsewhere(definition, framework, tasks)
  );
}

/**
 * The latest of this master's completion and those of the others.
 *
 * A master that was replaced has the same definition under another id, from the same deploy. The hash alone is not enough: a version
 * that returns after another one, or after a removal, must run again.
 *
 * @param others those of the same replica
 */
export function latestOf(
  wanted: Wanted,
  own: Completion | undefined,
  others: readonly Shared[],
): Completion | undefined {
  return others
    .filter(
      ({ id, hash, declaredAt }) =>
        hash === wanted.hash && (id === wanted.id || declaredAt === wanted.declaredAt),
    )
    .reduce((best, { completion }) => (rankOf(completion) > rankOf(best) ? completion : best), own);
}

/** Of two changes that masters have made without hearing of each other, the one that lets the replica run wins. */
function rankOf(completion: Completion | undefined): number {
  return completion === undefined ? 0 : 2 * completion.serial + Number(!isFinal(completion));
}
