import { basename } from "node:path";
import { exists } from "../../contracts/existence";
import { reportAlteredValues, withoutWrappedLines } from "./altered-values";
import { MOST_SERVICES, NO_FILE } from "./budget";
import { afterAllFiles } from "./defaults";
import { readEnvFile, readRawEnvFile } from "./env-file";
import { completed, type FileReading, ownFileOf, parseFile, readFiles } from "./files";
import { Fatal, type Findings } from "./findings";
import { locate, type ProjectSource } from "./location";
import type { Service } from "./model";
import { type Need, needsOf, withRequired } from "./needs";
import { declaredName, NAME_VARIABLE, normalizedName, withName } from "./project-name";
import { entriesOf, find, mapMembers, mapServices, membersOf, plain, type Tree, withMember } from "./tree";
import type { Lookup, Reading } from "./variables";
import { statsOf } from "../../private/file-kind";

export { filesIn, type ProjectSource } from "./location";

/** A project as `docker compose config` prints it, with the origin of each value. */
export interface ReadProject {
  /** It has only the services of the active profiles. */
  readonly tree: Tree;
  readonly files: readonly string[];
  /** From `COMPOSE_PROJECT_NAME` or `name`, if it has one. */
  readonly name?: string;
  /** Folder of the first file. */
  readonly folder: string;
  /** Names of the services of other profiles. */
  readonly inactive: readonly string[];
  /** The dependencies of all services, also of those. */
  readonly needs: ReadonlyMap<string, readonly Need[]>;
  readonly lookup: Lookup;
}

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
  const { files, reading: known } = locate(source, findings);
  const { folder } = known;
  if (files.length === 0)
    throw new Fatal("this folder has no compose.yaml, and COMPOSE_FILE is not set; name the Compose file", {
      file: folder,
      line: 0,
    });
  const parsed = new Map(files.map((file) => [file, parseFile(file, known)]));
  const declared = declaredName([...parsed.values()].flat(), known);
  const folderName = normalizedName(basename(folder));
  const storedName = known.lookup(NAME_VARIABLE) ?? folderName;
  const reading = withName({ ...known, parsed, storedName }, declared ?? folderName);
  const { lookup } = reading;
  const whole = afterAllFiles(readFiles(files, reading), findings);
  const services = [...membersOf(find(whole, "services"))];
  const all = services.map(([name]) => name);
  if (all.length > MOST_SERVICES)
    throw new Fatal(
      `an application must have at most ${MOST_SERVICES} services, got ${all.length}`,
      whole.at,
    );
  const active = source.profiles ?? (lookup("COMPOSE_PROFILES") ?? "").split(",").map((one) => one.trim());
  if (!source.profiles) findings.variables.add("COMPOSE_PROFILES", lookup("COMPOSE_PROFILES"), true);
  const needs = new Map(services.map(([name, keys]) => [name, needsOf(plain(keys) ?? {})]));
  const added = withRequired(source.added ?? [], needs);
  const complete = mapServices(whole, (service, name) =>
    isActive(service, active) || added.has(name)
      ? withVariables(withEntrypoint(service), name, reading)
      : undefined,
  );
  const tree = withOwnSecretFiles(complete, known);
  reportAlteredValues(tree, reading);
  return {
    tree,
    files,
    name: declared,
    folder,
    lookup,
    needs,
    inactive: all.filter((name) => !find(tree, "services", name)),
  };
}

/** Replaces production's files in `secrets`, and the `configs` and mounts of single files with its secrets, such as `.env`. */
function withOwnSecretFiles(project: Tree, { environment, sources, findings }: Reading): Tree {
  if (environment === undefined) return project;
  const isOfOther = (path: string) => sources?.isOfOther(path) === true;
  const replaced = (tree: Tree, key: string, isSecret: (path: string) => boolean): Tree => {
    const path = find(tree, key);
    if (typeof path?.value !== "string" || !isSecret(path.value)) return tree;
    const value = environment.ownFile(path.value);
    // Nothing else reads a file like `.env.local`, so its mount would vanish in silence.
    if (key === "source" && sources?.find(path.value)?.kinds.size === 0 && !statsOf(value))
      findings.add(
        "refused",
        path.at,
        [],
        `${path.value} has production's passwords; write those of ${environment.name} into ${value}`,
      );
    return withMember(tree, key, { ...path, value });
  };
  const withSecrets = mapMembers(project, "secrets", (secret) =>
    replaced(secret, "file", (path) => path !== NO_FILE),
  );
  const withConfigs = mapMembers(withSecrets, "configs", (config) => replaced(config, "file", isOfOther));
  return mapServices(withConfigs, (service) => {
    const mounts = find(service, "volumes");
    if (mounts === undefined) return service;
    const value = entriesOf(mounts).map((mount) => replaced(mount, "source", isOfOther));
    return withMember(service, "volumes", { ...mounts, value });
  });
}

function isActive(service: Tree, active: readonly string[]): boolean {
  const profiles = entriesOf(find(service, "profiles"));
  return (
    profiles.length === 0 ||
    profiles.some(({ value }) => active.includes(value as string) || active.includes("*"))
  );
}

/** To Docker, an entrypoint of one empty word is none. */
function withEntrypoint(service: Tree): Tree {
  const entrypoint = find(service, "entrypoint");
  const [first, ...others] = entriesOf(entrypoint);
  const isEmpty = entrypoint !== undefined && first?.value === "" && others.length === 0;
  return isEmpty ? withMember(service, "entrypoint", { ...entrypoint, value: [] }) : service;
}

/** Puts the variables of `env_file` into `environment`, and gives variables without a value that of `.env` or the shell. */
function withVariables(service: Tree, name: string, reading: FileReading): Tree {
  const own = allCompleted(find(service, "environment"), reading);
  const fromFiles = new Map<string, Tree>();
  const lookup: Lookup = (one) =>
    reading.lookup(one) ?? ((own.get(one) ?? fromFiles.get(one))?.value as string | null) ?? undefined;
  entriesOf(find(service, "env_file")).forEach((entry, index) => {
    const { path: written, required = true, format } = plain(entry) as Required<Service>["env_file"][number];
    const path = ownFileOf(written, reading);
    const use = (value?: string) => reading.findings.variables.add(`env_file ${index + 1} of ${name}`, value);
    if (!required && ![written, path].some(exists)) return use();
    const found = reading.findings.attempt(entry, ["services", name, "env_file", index], () =>
      (format === "raw" ? readRawEnvFile : readEnvFile)(path, { ...reading, lookup }),
    );
    use(found?.size ? path : "");
    reading.budget.spend(entry.at, "values", found?.size ?? 0);
    for (const [variable, value] of withoutWrappedLines(found ?? [], reading.findings))
      fromFiles.set(variable, value);
  });
  const at = find(service, "environment")?.at ?? service.at;
  const whole = withMember(service, "environment", { at, value: new Map([...fromFiles, ...own]) });
  const build = find(service, "build");
  if (build === undefined) return whole;
  const args = { at: build.at, value: allCompleted(find(build, "args"), reading) };
  return withMember(whole, "build", withMember(build, "args", args));
}

function allCompleted(variables: Tree | undefined, reading: FileReading): Map<string, Tree> {
  return new Map([...membersOf(variables)].map(([name, tree]) => [name, completed(tree, name, reading)]));
}
