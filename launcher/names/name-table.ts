/** The names of tasks in applications, for agents without a feed. Those of every release read it, so its format never changes. */
import type { View } from "../model/view";

/** Name of the table at `/assets` of the masters. */
export const NAMES_ASSET = "cdktf-mesos-names";

/** In the place of an application: the name of a task, which all applications see unless they have that alias. */
export const EVERY_APPLICATION = "*";

/**
 * The table has its time in the first line, and a dot in the last. Between them are:
 *
 * - `APPLICATION` for each that is declared.
 * - `APPLICATION ALIAS` for each alias, even if no task has it now.
 * - `APPLICATION ALIAS ADDRESS` for each running task that has it.
 * - `* TASK ADDRESS` for each running task. These come last.
 *
 * @param declared an application and some of its aliases in each entry
 */
export function nameTable(
  { askedAt, tasks }: Pick<View, "askedAt" | "tasks">,
  declared: readonly (readonly string[])[],
): string {
  const own = new Set<string>();
  const common = new Set<string>();
  for (const [application, ...aliases] of [...declared, ...tasks.map(({ names = [] }) => names)]) {
    if (application !== undefined) own.add(application);
    for (const alias of aliases) own.add(`${application} ${alias}`);
  }
  for (const { state, isFill, address, service, names = [] } of tasks) {
    if (state !== "TASK_RUNNING" || isFill || address === undefined) continue;
    common.add(`${EVERY_APPLICATION} ${service} ${address}`);
    for (const alias of names.slice(1)) own.add(`${names[0]} ${alias} ${address}`);
  }
  return [Math.floor(askedAt), ...[...own].sort(), ...[...common].sort(), ".\n"].join("\n");
}

/**
 * Reads the newest whole table, as a master whose launcher has stopped keeps serving an old one.
 *
 * @returns an application and at most one of its aliases in each entry
 */
export function declaredIn(tables: readonly (string | undefined)[]): string[][] | undefined {
  const [newest] = tables
    .filter((text = ""): text is string => /^\d+\n/.test(text) && text.endsWith("\n.\n"))
    .sort((one, other) => parseInt(other) - parseInt(one));
  return newest
    ?.split("\n")
    .slice(1, -2)
    .map((line) => line.split(" "))
    .filter((words) => words.length <= 2);
}
