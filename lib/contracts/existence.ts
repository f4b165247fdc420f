/** Tells a missing file from one that cannot be read. Node's `existsSync` takes both for missing. */
import { accessSync, lstatSync, readdirSync } from "node:fs";
import { succeeds } from "./attempt";

/** The codes with which the system says that a path has no file, or cannot have one. */
const MISSING = ["ENOTDIR", "ENAMETOOLONG", "ERR_INVALID_ARG_VALUE"];

/**
 * False only if there certainly is nothing at a path. A link to nowhere exists, and so does a path in a folder that this user may not
 * enter. Reading those then fails with the cause.
 */
export function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return !MISSING.includes((error as NodeJS.ErrnoException).code ?? "");
  }
}

/** For a path that a state or a record has from another checkout. It may lie in a colleague's home, and then ours takes its place. */
export function canReach(path: string): boolean {
  return succeeds(() => accessSync(path));
}

/**
 * The names in a folder; none if it is missing.
 *
 * @throws Error if it cannot be read
 */
export function namesIn(folder: string): string[] {
  return exists(folder) ? readdirSync(folder) : [];
}

/**
 * The result of a read; undefined if it finds no file, also behind a link.
 *
 * @throws Error after any other failure
 */
export function ifPresent<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
