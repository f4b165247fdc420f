import { isDamaged } from "../../model/damage";
import { readService, type Service } from "../../model/declared";
import { labelOf, parseJson, type TaskInfo } from "../../model/definition";
import { parseTaskId } from "../../model/ids";
import { readArchive, storeArchive } from "../../model/task-files";
import { changing, type Command, type Context, Failure, requireName } from "../command";
import { noteOutcome } from "../images/failed-versions";
import { readPrevious } from "./previous";
import { previousFile } from "./service-files";
import { installWanted, isChangedAfter, startTasks, taskFinder, type DesiredTask } from "./wanted";

/** Exit code if that version is not going to run: the service was stopped, removed or deployed again meanwhile. */
const NOT_STARTED = 3;

/** Begins the line with the files of a version, which a master that was replaced lacks. */
const ARCHIVE = "files ";

const hasNameAndGeneration = (args: readonly string[]): boolean =>
  args.length === 2 && /^\d{14}$/.test(args[1] ?? "");

/** Prints the version of a service that served before an update, for `roll-back`, or nothing if this master has none. It contains secrets. */
export const previousVersion: Command = {
  usage: "NAME GENERATION",
  accepts: hasNameAndGeneration,
  async run(context, [given, generation]) {
    const name = requireName(given);
    await changing(context, name, async () => {
      const service = readService(context, name);
      if (isChangedAfter(service, Number(generation))) return;
      // It was stopped during the update, which `start` continues.
      if (service.isPaused) return;
      // Another master may have all of it.
      if (isDamaged(context, previousFile(context, name))) return;
      // The deploy itself may have returned to that version.
      const hash = service.wanted.find(({ number }) => number === 1)?.hash ?? "none";
      const previous = readPrevious(context, name);
      if (previous.some((one) => labelOf(one, "definition") === hash)) return;
      context.print(context.files.read(previousFile(context, name)) ?? "");
      const archive = readArchive(context, name, previous[0]);
      if (archive !== undefined) context.print(`${ARCHIVE}${archive}\n`);
    });
  },
};

/**
 * Undoes the update of a service that a deploy has begun. It restores the version on standard input, which `previous-version` has printed
 * on any master. Replicas that still run that version continue.
 */
export const rollBack: Command = {
  usage: "NAME GENERATION <DEFINITIONS",
  accepts: hasNameAndGeneration,
  async run(context, [given, update]) {
    const name = requireName(given);
    // All masters take the same generation. It is newer than that of the update, and older than that of the next deploy.
    const generation = Number(update) + 1;
    const lines = (await context.input()).split("\n").filter((line) => line !== "");
    await changing(context, name, async () => {
      const service = readService(context, name);
      if (isChangedAfter(service, generation)) throw new Failure("", NOT_STARTED);
      const archive = lines.find((line) => line.startsWith(ARCHIVE));
      const definitions = lines.filter((line) => line !== archive).map((line) => parseJson<TaskInfo>(line));
      if (!storeArchive(context, name, definitions[0], archive?.slice(ARCHIVE.length)))
        throw new Failure(`${name}: the files of the previous version are missing; deploy a good one`);
      await noteOutcome(context, service, definitions[0]);
      await switchTo(context, service, definitions, generation);
      if (service.isPaused) throw new Failure("", NOT_STARTED);
    });
  },
};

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
