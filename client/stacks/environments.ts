/** The environment that a command works on. Each synth writes only that one's stacks, so the output folder has those of several. */
import * as path from "node:path";
import {
  ENVIRONMENT_VARIABLE,
  ENVIRONMENTS_FILE,
  type EnvironmentsRecord,
  NAMED_VARIABLE,
  namedStacks,
  PRODUCTION,
} from "../../lib/contracts/environment-format";
import { readJson } from "../../lib/contracts/text-file";

/** Passes the names on a command line to every synth of this process. `STACK/SERVICE` counts as its stack. */
export function nameStacks(names: readonly string[]): void {
  const all = new Set([...namedStacks(process.env), ...names.map((name) => name.replace(/\/.*/s, ""))]);
  if (all.size > 0) process.env[NAMED_VARIABLE] = JSON.stringify([...all]);
}

/** The environment in `CDKTF_MESOS_ENVIRONMENT`, unless that is production. */
export function environmentOfShell(): string | undefined {
  const name = process.env[ENVIRONMENT_VARIABLE];
  return name && name !== PRODUCTION ? name : undefined;
}

/** Does some work as if the user had named only this environment. */
export async function inEnvironment<T>(name: string, work: () => Promise<T>): Promise<T> {
  const keys = [NAMED_VARIABLE, ENVIRONMENT_VARIABLE];
  const before = keys.map((key) => process.env[key] ?? "");
  Object.assign(process.env, { [NAMED_VARIABLE]: "", [ENVIRONMENT_VARIABLE]: name });
  return work().finally(() => keys.forEach((key, index) => (process.env[key] = before[index])));
}

/** The record in a stack's folder; undefined if its program has no environments. */
export function environmentsIn(folder: string): EnvironmentsRecord | undefined {
  return readJson<EnvironmentsRecord>(path.join(folder, ENVIRONMENTS_FILE));
}

/**
 * Picks the stacks of this command's environment: the one that it names, or else all of production.
 *
 * @param folder the one with the folders of these stacks
 */
export function ofChosenEnvironment(folder: string, stacks: readonly string[]): string[] {
  const others = stacks.filter((name) => environmentsIn(path.join(folder, name))?.chosen === name);
  const ofShell = environmentOfShell();
  if (ofShell !== undefined && others.includes(ofShell)) return [ofShell];
  // Sorted, `pr-12` comes before the full names of its services.
  const named = namedStacks(process.env)
    .sort()
    .find((name) => name !== PRODUCTION && others.includes(name));
  return named === undefined
    ? stacks.filter((name) => name === PRODUCTION || !others.includes(name))
    : [named];
}
