import { basename, dirname, join } from "node:path";
import { statsOf } from "../../private/file-stats";
import { Budget, MOST_SERVICES } from "./budget";
import { readEnvFile, readRawEnvFile } from "./env-file";
import { mapServices, readFiles, withContexts, withEnvFiles } from "./files";
import { Fatal, type Findings } from "./findings";
import type { Service } from "./model";
import { entriesOf, find, membersOf, plain, type Tree, withMember } from "./tree";
import type { Lookup, Reading } from "./variables";

/** The files, profiles and variables from which a project is read. */
export interface ProjectSource {
  /** Absolute paths of Compose files. A folder stands for the files that Compose would find in it. */
  readonly files: readonly string[];
  /** Absolute paths of files to read instead of `.env`. */
  readonly envFiles?: readonly string[];
  /** The active profiles, instead of those in `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** The variables of the shell. */
  readonly shell: Lookup;
}

/** A project as `docker compose config` prints it, with the origin of each value. */
export interface ReadProject {
  /** It has only the services of the active profiles. */
  readonly tree: Tree;
  readonly files: readonly string[];
  /** Folder of the first file. */
  readonly folder: string;
  /** Names of the services of other profiles. */
  readonly inactive: readonly string[];
  readonly lookup: Lookup;
}

/** The names that Compose looks for, in its order. */
const NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/**
 * Reads a Compose project. All that is wrong with it becomes a refusal.
 *
 * @returns `undefined` if it cannot be read at all
 */
export function readProject(source: ProjectSource, findings: Findings): ReadProject | undefined {
  try {
    return findings.attempt({ file: source.files[0] ?? "", line: 0 }, [], () => read(source, findings));
  } catch (error) {
    if (!(error instanceof Fatal)) throw error;
    findings.add("refused", error.at, [], error.message);
    return undefined;
  }
}

function read(source: ProjectSource, findings: Findings): ReadProject {
  const files = source.files.flatMap((path) => (statsOf(path)?.isDirectory() ? filesIn(path) : [path]));
  const folder = dirname(files[0] as string);
  // People run Compose in the file's folder, but deploy from that of the project.
  const shell: Lookup = (name) => (name === "PWD" ? folder : source.shell(name));
  const known = withEnvFiles({ findings, budget: new Budget(), lookup: shell, folder }, source.envFiles);
  const ownName = basename(folder)
    .toLowerCase()
    .replace(/^[^a-z0-9]+|[^\w-]/g, "");
  const lookup: Lookup = (name) =>
    known.lookup(name) ?? (name === "COMPOSE_PROJECT_NAME" ? ownName : undefined);
  const reading = { ...known, lookup };
  const whole = withContexts(readFiles(files, reading), folder);
  const all = [...membersOf(find(whole, "services")).keys()];
  if (all.length > MOST_SERVICES)
    throw new Fatal(
      `an application must have at most ${MOST_SERVICES} services, got ${all.length}`,
      whole.at,
    );
  const active = source.profiles ?? (lookup("COMPOSE_PROFILES") ?? "").split(",").map((one) => one.trim());
  const tree = mapServices(whole, (service, name) =>
    isActive(service, active) ? withVariables(service, name, reading) : undefined,
  );
  return { tree, files, folder, lookup, inactive: all.filter((name) => !find(tree, "services", name)) };
}

/** The files that Compose would read in a folder: the main one, if there is any, and its override. */
export function filesIn(folder: string): string[] {
  const first = (names: readonly string[]) =>
    names
      .map((name) => join(folder, name))
      .filter(statsOf)
      .slice(0, 1);
  const main = first(NAMES);
  if (main.length === 0) return [];
  return [...main, ...first(NAMES.map((name) => name.replace(".", ".override.")))];
}

function isActive(service: Tree, active: readonly string[]): boolean {
  const profiles = entriesOf(find(service, "profiles"));
  return (
    profiles.length === 0 ||
    profiles.some(({ value }) => active.includes(value as string) || active.includes("*"))
  );
}

/** Puts the variables of `env_file` into `environment`, and gives variables without a value that of `.env` or the shell. */
function withVariables(service: Tree, name: string, reading: Reading): Tree {
  const own = completed(find(service, "environment"), reading.lookup);
  const fromFiles = new Map<string, Tree>();
  const lookup: Lookup = (one) =>
    reading.lookup(one) ?? ((own.get(one) ?? fromFiles.get(one))?.value as string | null) ?? undefined;
  entriesOf(find(service, "env_file")).forEach((entry, index) => {
    const { path, required = true, format } = plain(entry) as Required<Service>["env_file"][number];
    if (!required && statsOf(path) === undefined) return;
    const found = reading.findings.attempt(entry.at, ["services", name, "env_file", index], () =>
      (format === "raw" ? readRawEnvFile : readEnvFile)(path, { ...reading, lookup }),
    );
    reading.budget.spend(entry.at, "values", found?.size ?? 0);
    for (const [variable, value] of found ?? []) fromFiles.set(variable, value);
  });
  const at = find(service, "environment")?.at ?? service.at;
  const whole = withMember(service, "environment", { at, value: new Map([...fromFiles, ...own]) });
  const build = find(service, "build");
  if (build === undefined) return whole;
  const args = { at: build.at, value: completed(find(build, "args"), reading.lookup) };
  return withMember(whole, "build", withMember(build, "args", args));
}

function completed(variables: Tree | undefined, lookup: Lookup): Map<string, Tree> {
  const members = [...membersOf(variables)].map(([name, tree]): [string, Tree] => {
    const value = tree.value === null ? lookup(name) : undefined;
    return [name, value === undefined ? tree : { at: tree.at, value, variables: [name] }];
  });
  return new Map(members);
}
