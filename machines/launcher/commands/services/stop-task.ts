import { fillId } from "../../../runtime/model/ids";
import type { Task } from "../../../runtime/model/view";
import { completionFile } from "../../model/completion";
import { leads, type Service } from "../../model/declared";
import { recordFile } from "../../model/record";
import { leaveRoutes } from "../../routes/leaving";
import type { Context } from "../command";
import { endIfLeading } from "../ending";
import { definitionFile } from "./service-files";

export function logStopped(context: Context, tasks: readonly string[]): void {
  for (const task of tasks) context.log(`${task} is stopped`, "routine");
}

/** @param selects decides whether to end a task of the service, given whether it runs one of these definitions */
export async function stopTasks(
  context: Context,
  service: Service,
  tasks: readonly string[],
  selects: (task: Task, isRun: boolean) => boolean = (_, isRun) => isRun,
): Promise<void> {
  const isRun = runsOf(service, tasks);
  const isMeant = (task: Task): boolean => task.service === service.name && selects(task, isRun(task));
  // While the definitions are still here: this takes long, and the next try must find them if it is interrupted.
  const view = await context.launcher.view(context.periods.VIEW_SEC, service.name);
  if (leads(context, view)) await leaveRoutes(context, isMeant);
  await removeDefinitions(context, service.name, tasks);
  await endIfLeading(context, service.name, isMeant);
}

/** Afterwards, the launcher does not start these tasks any more. */
export async function removeDefinitions(
  context: Context,
  name: string,
  tasks: readonly string[],
): Promise<void> {
  for (const task of tasks) context.files.remove(definitionFile(context, task));
  await context.launcher.reload(name);
  // Until the reload, the launcher may write a record again.
  for (const task of tasks)
    for (const fileOf of [recordFile, completionFile]) context.files.remove(fileOf(context, task));
}

/** A master that was replaced has the same definition under a later id than the task that runs it. */
function runsOf({ installed }: Service, tasks: readonly string[]): (task: Task) => boolean {
  const ids = new Set(tasks);
  const keyOf = ({ replica, hash }: Pick<Task, "replica" | "hash">): string => `${replica} ${hash}`;
  const going = installed.filter(({ id }) => ids.has(id));
  const definitions = new Set(going.filter(({ hash }) => hash !== "-").map(keyOf));
  for (const other of installed) if (!ids.has(other.id)) definitions.delete(keyOf(other));
  const fills = new Set(going.map(fillId));
  return (task) => ids.has(task.id) || fills.has(task.id) || definitions.has(keyOf(task));
}
