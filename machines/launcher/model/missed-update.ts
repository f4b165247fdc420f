/** Recognizes the tasks of an update that this host has missed. */
import { isSteady, type Task } from "../../runtime/model/view";
import type { Wanted } from "./declared";

/** Whether a task of a replica has a later version than the wanted one. */
export function isLaterThan(wanted: Wanted, { hash, generation }: Task): boolean {
  return hash !== wanted.hash && generation > wanted.declaredAt;
}

/** The healthy task that runs a replica in a later version, if there is one. */
export function laterTask(
  wanted: Wanted,
  tasks: readonly Task[],
  now: number,
  stableSec: number,
): Task | undefined {
  return tasks.find(
    (task) =>
      task.replica === wanted.replica &&
      isLaterThan(wanted, task) &&
      !task.isFill &&
      !task.isMoving &&
      isSteady(task, now, stableSec),
  );
}

/** The first replica that has such a task. */
export function firstOvertaken(
  wanted: readonly Wanted[],
  tasks: readonly Task[],
  now: number,
  stableSec: number,
): Wanted | undefined {
  const byReplica = Map.groupBy(tasks, ({ replica }) => replica);
  return wanted.find((one) => laterTask(one, byReplica.get(one.replica) ?? [], now, stableSec));
}
