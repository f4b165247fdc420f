/** The names of environments, and the way in which commands and programs agree on one. */
import { asLabel } from "./label";

/** The environment of all ordinary stacks. */
export const PRODUCTION = "production";

/** The most characters in a word of `names`. */
export const LONGEST_WORD = 12;

/** The most characters in the name of a preview. With its hyphens doubled, it still fits into the part of a name that `asLabel` preserves. */
export const LONGEST_PREVIEW = 36;

/** The variable with which users choose an environment. */
export const ENVIRONMENT_VARIABLE = "CDKTF_MESOS_ENVIRONMENT";

/** The variable with the names on a command line, as a list in JSON. Only the program knows which of them are environments. */
export const NAMED_VARIABLE = "SYNTH_NAMED_STACKS";

/** The file with an `EnvironmentsRecord`, in the folder of each stack of a program that has environments. */
export const ENVIRONMENTS_FILE = "environments.json";

/** The environments of a program, as one synth has seen them. */
export interface EnvironmentsRecord {
  /** All but production, like `staging`. A name like `pr-*` stands for previews. Each begins with another word. */
  readonly names: readonly string[];
  /** The one that the synth was for: `PRODUCTION`, or the name of its only stack. */
  readonly chosen: string;
  /** Production's main stack. */
  readonly production: string;
  /** Names of the clusters that the stack of another environment than production creates for itself. */
  readonly ownClusters: readonly string[];
}

/** The start of an environment's names. Further hyphens are doubled, so that the names of `pr-fix-login` differ from those of `pr-fix`. */
function prefixOf(environment: string): string {
  return `${environment.replace(/(?<=-.*)-/g, "--")}-`;
}

/** A name without that of an environment at its start. */
export function withoutEnvironment(environment: string, name: string): string {
  const starts = environment === PRODUCTION ? [] : [prefixOf(environment), `${environment}-`];
  return name.slice(starts.find((one) => name.startsWith(one) && name[one.length] !== "-")?.length);
}

/** The name that a service, a job, an application, a volume or an image has on a shared cluster. A second call changes nothing. */
export function nameIn(environment: string, name: string): string {
  if (environment === PRODUCTION) return name;
  return asLabel(prefixOf(environment) + withoutEnvironment(environment, name));
}

/** The environment in whose namespace a service, a job, a volume or an image is, on a cluster that they share. */
export function environmentOf(names: readonly string[], name: string): string {
  const [first = ""] = name.split("-");
  if (names.includes(first)) return first;
  const [preview] = /^[^-]+-[a-z0-9]+(?:--[a-z0-9]+)*(?=-|$)/.exec(name) ?? [];
  return preview && names.includes(`${first}-*`) ? preview.replaceAll("--", "-") : PRODUCTION;
}

/** Whether this is the name of an environment other than production. */
export function isEnvironment(names: readonly string[], name: string): boolean {
  return name !== PRODUCTION && environmentOf(names, prefixOf(name)) === name;
}

/** Whether the name of an environment is that of a preview. */
export function isPreview(environment: string): boolean {
  return environment.includes("-");
}

/** The word that marks an environment's secrets. All previews of one pattern share it: `pr` for `pr-12`. */
export function groupOf(environment: string): string {
  return environment.replace(/-.*/, "");
}

/** The names on the command line that has started this process, or one of its parents. */
export function namedStacks(variables: Readonly<Record<string, string | undefined>>): string[] {
  return JSON.parse(variables[NAMED_VARIABLE] || "[]") as string[];
}

/** The environment that the variable or the command line names. If they name several, the command must stop with the refusal. */
export function namedEnvironment(
  variables: Readonly<Record<string, string | undefined>>,
  names: readonly string[],
  isOfProduction: (stack: string) => boolean,
): { readonly chosen: string; readonly refusal?: string } {
  const wanted = variables[ENVIRONMENT_VARIABLE];
  const named = namedStacks(variables).flatMap((name) => {
    if (name === PRODUCTION || isOfProduction(name)) return PRODUCTION;
    return isEnvironment(names, name) ? name : [];
  });
  const all = [...(wanted ? [wanted] : []), ...named];
  // Beside `pr-12`, `pr-12-web` is the full name of a service.
  const isService = (name: string) => all.some((one) => isPreview(one) && name.startsWith(`${one}-`));
  const [chosen = PRODUCTION, other] = new Set(all.filter((name) => name === wanted || !isService(name)));
  const both = `${chosen}${wanted ? ` in ${ENVIRONMENT_VARIABLE},` : ""} and ${other}`;
  return { chosen, refusal: other && `a command must work on one environment, got ${both}; run it for each` };
}
