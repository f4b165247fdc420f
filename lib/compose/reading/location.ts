/**
 * Finds the Compose files and the variables of a project.
 *
 * @see https://docs.docker.com/compose/how-tos/environment-variables/envvars/
 */
import { delimiter, dirname, join, resolve } from "node:path";
import { exists } from "../../contracts/existence";
import { ENVIRONMENT_VARIABLE } from "../../contracts/environment-format";
import { Budget, NO_FILE } from "./budget";
import { withEnvFiles } from "./files";
import { Fatal, type Findings } from "./findings";
import type { Lookup, Reading } from "./variables";
import { statsOf } from "../../private/file-kind";

/** The files, profiles and variables from which a project is read. */
export interface ProjectSource extends Pick<Reading, "environment" | "sources"> {
  /** Absolute paths of Compose files. A folder stands for the files that Compose would read if it ran there. */
  readonly files: readonly string[];
  /** Absolute paths of files to read instead of `.env`. */
  readonly envFiles?: readonly string[];
  /** The active profiles, instead of those in `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** Services that are active whatever their profiles are, with all that they require. */
  readonly added?: readonly string[];
  /** The variables of the shell. */
  readonly shell: Lookup;
}

/** The names that Compose looks for, in its order. */
const NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDES = ["compose.yml", "compose.yaml", "docker-compose.yml", "docker-compose.yaml"];

/**
 * The Compose files of a project, and a reading with its variables. A folder without a project gives no files.
 *
 * @throws Fatal if a variable names a file that is missing
 */
export function locate(source: ProjectSource, findings: Findings): { files: string[]; reading: Reading } {
  const [first = "", ...others] = source.files;
  const expanded = (path: string) => (isFolder(path) ? filesIn(path) : [path]);
  // People run Compose in the file's folder, but deploy from that of the project.
  const start = isFolder(first) ? first : dirname(first);
  const { environment, sources } = source;
  const known = new Map([
    ["PWD", start],
    [ENVIRONMENT_VARIABLE, environment?.name],
  ]);
  const lookup: Lookup = (name) => known.get(name) ?? source.shell(name);
  const envFiles = source.envFiles ?? envFilesOf(lookup, start);
  const reading = withEnvFiles(
    { findings, budget: new Budget(), lookup, folder: start, environment, sources },
    envFiles,
  );
  const usual = { files: source.files.flatMap(expanded), reading };
  const list = reading.lookup("COMPOSE_FILE");
  if (isFolder(first)) findings.variables.add("COMPOSE_FILE", list, true);
  if (!list) return usual;
  const listed = pathsIn(list, reading.lookup("COMPOSE_PATH_SEPARATOR") || delimiter, start);
  const warn = (text: string) => findings.add("warning", { file: first, line: 0 }, [], text);
  if (!isFolder(first)) {
    if (others.length === 0 && listed.some((file) => file !== first))
      warn(
        "COMPOSE_FILE names other files, which are not read, as with docker compose --file; to read them, name the folder instead of this file",
      );
    return usual;
  }
  requireFiles("COMPOSE_FILE", listed, start, `"${delimiter}", or with COMPOSE_PATH_SEPARATOR`);
  if (source.shell("COMPOSE_FILE"))
    warn(
      "COMPOSE_FILE comes from your shell, so a deploy from another shell reads other files; move it to .env",
    );
  const folder = dirname(listed[0] as string);
  return {
    files: [...listed, ...others.flatMap(expanded)],
    // The .env beside the first file adds the variables that are not set yet.
    reading: folder === start ? reading : withEnvFiles({ ...reading, folder }, envFiles && []),
  };
}

/** The files that Compose would read in a folder without `COMPOSE_FILE`: the main one, if there is any, and its override. */
export function filesIn(folder: string): string[] {
  const first = (names: readonly string[]) =>
    names
      .map((name) => join(folder, name))
      .filter(exists)
      .slice(0, 1);
  const main = first(NAMES);
  if (main.length === 0) return [];
  return [...main, ...first(OVERRIDES.map((name) => name.replace(".", ".override.")))];
}

/** The files that the shell names instead of `.env`. Compose ignores these two variables in `.env` itself. */
function envFilesOf(shell: Lookup, folder: string): string[] | undefined {
  const list = shell("COMPOSE_ENV_FILES");
  if (!list) return /^(?:1|t|true)$/i.test(shell("COMPOSE_DISABLE_ENV_FILE") ?? "") ? [] : undefined;
  const files = pathsIn(list, ",", folder).filter((file) => file !== NO_FILE);
  requireFiles("COMPOSE_ENV_FILES", files, folder, "commas");
  return files;
}

function pathsIn(list: string, separator: string, folder: string): string[] {
  return list.split(separator).map((path) => resolve(folder, path));
}

/** The message has no path, because that is a part of `.env`. */
function requireFiles(variable: string, files: readonly string[], folder: string, separator: string): void {
  const missing = files.findIndex((file) => !exists(file) || isFolder(file));
  if (missing < 0) return;
  throw new Fatal(
    `${variable} must name files, but its entry ${missing + 1} is none; write paths from this folder, and separate them with ${separator}`,
    { file: folder, line: 0 },
  );
}

function isFolder(path: string): boolean {
  return statsOf(path)?.isDirectory() === true;
}
