import { labelOf, type TaskInfo } from "../../../runtime/model/definition";
import { parseTaskId } from "../../../runtime/model/ids";
import type { Service } from "../../model/declared";
import { type Context, Failure } from "../command";
import { previousFile } from "./service-files";
import { type DesiredTask, installWanted, startTasks, taskFinder } from "./wanted";

/** Makes complete definitions the wanted ones, by default with no version to return to. A service that was stopped by hand stays stopped. */
export async function switchTo(
  context: Context,
  service: Service,
  definitions: readonly (TaskInfo | undefined)[],
  generation: number,
  { keepsPrevious = false } = {},
): Promise<void> {
  const { name } = service;
  const desiredTasks = desiredTasksOf(service, definitions, generation);
  if (!desiredTasks.some(({ replica }) => replica === `${name}-1`))
    throw new Failure(`${name}: no version was given`);
  if (!keepsPrevious) context.files.remove(previousFile(context, name));
  // It does not log the tasks that it stops: most have never run, and each master would list them all.
  await installWanted(context, service, desiredTasks, generation);
  const tasks = desiredTasks.map(({ task }) => task);
  await (service.isPaused ? context.launcher.reload(name) : startTasks(context, name, tasks));
}

function desiredTasksOf(
  service: Service,
  definitions: readonly (TaskInfo | undefined)[],
  generation: number,
): DesiredTask[] {
  const installedTask = taskFinder(service);
  return definitions.map((definition) => {
    const old = parseTaskId(definition?.task_id?.value ?? "");
    const hash = labelOf(definition, "definition");
    if (old?.service !== service.name || old.isFill || hash === undefined)
      throw new Failure(`${service.name}: the previous version is damaged; deploy a good one`);
    const { replica } = old;
    const found = installedTask(replica, hash);
    if (found !== undefined) return { replica, task: found, hash };
    const task = `${replica}-${generation}`;
    return { replica, task, hash, definition: JSON.stringify({ ...definition, task_id: { value: task } }) };
  });
}
