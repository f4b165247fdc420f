import { labelOf, type TaskInfo } from "../../../runtime/model/definition";
import { parseTaskId } from "../../../runtime/model/ids";
import type { Service } from "../../model/declared";
import { type Context, Failure } from "../command";
import { previousFile } from "./service-files";
import { installWanted, startTasks, taskChooser } from "./wanted";

/** Makes complete definitions the wanted ones, by default with no version to return to. A service that was stopped by hand stays stopped. */
export async function switchTo(
  context: Context,
  service: Service,
  definitions: readonly (TaskInfo | undefined)[],
  generation: number,
  { retainsPrevious = false } = {},
): Promise<void> {
  const { name } = service;
  const taskOf = taskChooser(service, generation);
  const desiredTasks = definitions.map((definition) => {
    const old = parseTaskId(definition?.task_id?.value ?? "");
    if (!definition || old?.service !== name || old.isFill || labelOf(definition, "definition") === undefined)
      throw new Failure(`${name}: the previous version is damaged; deploy a good one`);
    return taskOf(old.replica, definition);
  });
  if (!desiredTasks.some(({ replica }) => replica === `${name}-1`))
    throw new Failure(`${name}: no version was given`);
  if (!retainsPrevious) context.files.remove(previousFile(context, name));
  // It does not log the tasks that it stops: most have never run, and each master would list them all.
  await installWanted(context, service, desiredTasks, generation);
  const tasks = desiredTasks.map(({ task }) => task);
  await (service.isStopped ? context.launcher.reload(name) : startTasks(context, name, tasks));
}
