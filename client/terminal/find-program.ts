import * as path from "node:path";
import { isProgram, pathFolders } from "../system/programs";

export { isOnPath } from "../system/programs";

/** Directories of system programs, which are searched even if `PATH` lacks them. */
const SYSTEM_DIRECTORIES = ["/usr/bin", "/bin", "/usr/sbin", "/sbin"];

/**
 * Finds a program on the host.
 *
 * @returns its path, or just the name if there is none, so that starting it fails with an error that names it
 */
export function findProgram(name: string): string {
  return (
    [...onPath(name), ...SYSTEM_DIRECTORIES.map((directory) => path.join(directory, name))].find(isProgram) ??
    name
  );
}

/** Name of the folder with a rehearsal's own programs, which replace others in `PATH`. */
export const OWN_PROGRAMS = "rehearsal-bin";

/** Finds a program on the host, even if `PATH` contains the own programs of another rehearsal. */
export function findOriginal(name: string): string {
  if (path.isAbsolute(name)) return name;
  const isOwn = (file: string) => path.basename(path.dirname(file)) === OWN_PROGRAMS;
  return onPath(name).find((file) => isProgram(file) && !isOwn(file)) ?? name;
}

function onPath(name: string): string[] {
  return pathFolders().map((folder) => path.join(folder, name));
}
