import * as fs from "node:fs";
import { attempt } from "../contracts/attempt";
/** As in git, a file is only executable or not: other rights differ from one computer to the next. */
export type FileKind = "file" | "program" | "link" | "folder";

/** Sockets, pipes and devices have none. */
export function kindOf(stats: fs.Stats): FileKind | undefined {
  if (stats.isSymbolicLink()) return "link";
  if (stats.isDirectory()) return "folder";
  if (!stats.isFile()) return undefined;
  return stats.mode & 0o100 ? "program" : "file";
}

/** The stats of a file or folder, following links. `undefined` may also mean that it cannot be reached, so only `exists` proves it missing. */
export function statsOf(path: string): fs.Stats | undefined {
  return attempt(() => fs.statSync(path, { throwIfNoEntry: false }));
}

/** Whether a path is that folder, or lies in it. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder === "/" ? folder : `${folder}/`);
}
