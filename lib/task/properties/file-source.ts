/** The limits of `files`, and the list of what is behind `TaskFile.fromPath`. */
import * as fs from "node:fs";
import { join } from "node:path";
import { readInput } from "../../private/input-file";
import { type FileKind, kindOf } from "../../private/file-kind";

/** Limits for all `files` of a task together. */
export const FILE_LIMITS = {
  /** Size of the content, which takes that much of the task's memory. */
  bytes: 10 * 2 ** 20,
  /**
   * Size of the compressed archive, which each start sends through Mesos. With this much, a real executor took 16 MiB more, of the 32 that
   * Mesos adds for it, and a real master up to 170 MiB more.
   */
  compressedBytes: 2 * 2 ** 20,
  /** Number of files, links and folders. */
  entries: 2000,
} as const;

/** The size of files. */
export interface FilesSize {
  readonly bytes: number;
  /** Number of files, links and folders. */
  readonly entries: number;
}

/** A file, link or folder in a source. The path is empty for the source itself, and otherwise begins with a slash. */
export interface SourceEntry {
  readonly path: string;
  readonly kind: FileKind;
  readonly bytes: number;
}

/** Whether files are too large or too many for one task. */
export function exceedsLimits({ bytes, entries }: FilesSize): boolean {
  return bytes > FILE_LIMITS.bytes || entries > FILE_LIMITS.entries;
}

/** The size of entries together. */
export function sizeOf(entries: readonly { readonly bytes: number }[]): FilesSize {
  return { bytes: entries.reduce((sum, { bytes }) => sum + bytes, 0), entries: entries.length };
}

/**
 * Lists a source up to the first entry beyond a limit, in the same order on every computer. It follows a link only if that is the source
 * itself, and leaves out sockets, devices and pipes.
 *
 * @param isInput whether a pipe within a folder counts as a file, like one that is the source itself
 * @throws Error if the source is missing, cannot be listed, or is neither a file nor a folder
 */
export function listSource(source: string, isInput?: (file: string) => boolean): SourceEntry[] {
  const entries: SourceEntry[] = [];
  const size = { bytes: 0, entries: 0 };
  const visit = (path: string, stats: fs.Stats): void => {
    const piped =
      stats.isFIFO() && (path === "" || isInput?.(source + path)) ? readSource(source + path) : undefined;
    const kind = piped ? "file" : kindOf(stats);
    if (kind === undefined) return;
    const bytes = piped?.length ?? (stats.isFile() ? stats.size : 0);
    size.entries = entries.push({ path, kind, bytes });
    size.bytes += bytes;
    if (kind !== "folder") return;
    const folder = fs.opendirSync(join(source, path));
    try {
      for (let one = folder.readSync(); one !== null && !exceedsLimits(size); one = folder.readSync())
        visit(`${path}/${one.name}`, fs.lstatSync(join(source, path, one.name)));
    } finally {
      folder.closeSync();
    }
  };
  visit("", fs.statSync(source));
  if (entries.length === 0) throw new Error("it is a socket or a device");
  return entries.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The content of a file in the list. */
export function readSource(file: string): Buffer {
  return readInput(file, FILE_LIMITS.bytes / 1024);
}
