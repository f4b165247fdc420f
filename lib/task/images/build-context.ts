import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { exists } from "../../contracts/existence";
import { type FileKind, kindOf } from "../../private/file-kind";
import type { DockerIgnore } from "../../contracts/docker-ignore";

/** A file, link or folder that a build can see. */
export interface ContextEntry {
  /** Relative to the context, with slashes. */
  readonly path: string;
  readonly kind: FileKind;
}

/** Each synth reads all files, so more would make every command slow. */
export const MOST_FILES = 100_000;
/** The same limit for their sizes together. */
export const MOST_GIB = 2;

/**
 * Lists what a build can see of a folder, in the same order on every computer.
 *
 * @param rules a path is left out if any of them excludes it
 * @param output a folder that is left out in any case, because the synth writes there
 * @throws Error if there are too many files or bytes, or one cannot be read
 */
export function listContext(
  folder: string,
  rules: DockerIgnore | DockerIgnore[],
  output: string,
): ContextEntry[] {
  const entries: ContextEntry[] = [];
  const ruleSets = [rules].flat();
  let bytes = 0;
  const visit = (parent: string): void => {
    for (const name of fs.readdirSync(join(folder, parent)).sort()) {
      const path = parent + name;
      const ignoring = ruleSets.filter((one) => one.ignores(path));
      if (join(folder, path) === output || ignoring.some((one) => !one.mayKeepBelow(path))) continue;
      const stats = fs.lstatSync(join(folder, path));
      const kind = kindOf(stats);
      if (ignoring.length === 0 && kind !== undefined) {
        entries.push({ path, kind });
        bytes += stats.isFile() ? stats.size : 0;
      }
      if (entries.length > MOST_FILES || bytes > MOST_GIB * 2 ** 30) {
        throw new Error(
          `got more at ${JSON.stringify(path)}; list what the image does not need in .dockerignore`,
        );
      }
      if (kind === "folder") visit(`${path}/`);
    }
  };
  visit("");
  return entries;
}

/** The paths of scripts whose line with `#!` ends in CR. Windows marks no file as executable, so their names count too. */
export function scriptsWithCr(folder: string, entries: readonly ContextEntry[]): string[] {
  const start = Buffer.alloc(256);
  const mayRun = ({ path, kind }: ContextEntry): boolean =>
    !/(?:^|\/)node_modules\//.test(path) &&
    (kind === "program" || (kind === "file" && /(?:\.(?:ba)?sh|(?:^|\/)[^./]+)$/.test(path)));
  const hasCr = (path: string): boolean => {
    const file = fs.openSync(join(folder, path), "r");
    try {
      return /^#![^\n]*\r\n/.test(start.toString("latin1", 0, fs.readSync(file, start)));
    } finally {
      fs.closeSync(file);
    }
  };
  return entries
    .filter(mayRun)
    .map(({ path }) => path)
    .filter(hasCr);
}

/** Hash of paths, kinds and contents. Folders do not count, as a fresh clone lacks the empty ones. */
export function contextHash(folder: string, entries: readonly ContextEntry[]): string {
  const hash = createHash("sha256");
  for (const { path, kind } of entries) {
    if (kind === "folder") continue;
    const content =
      kind === "link" ? fs.readlinkSync(join(folder, path)) : fs.readFileSync(join(folder, path));
    hash.update(JSON.stringify([path, kind, content.length])).update(content);
  }
  return hash.digest("hex");
}

/** Copies the entries to a new folder, where every user of the image may read them. */
export function copyContext(folder: string, entries: readonly ContextEntry[], target: string): void {
  const makeFolder = (path: string): void => {
    if (exists(path)) return;
    makeFolder(join(path, ".."));
    fs.mkdirSync(path);
    fs.chmodSync(path, 0o755);
  };
  makeFolder(target);
  for (const { path, kind } of entries) {
    const [from, to] = [join(folder, path), join(target, path)];
    makeFolder(kind === "folder" ? to : join(to, ".."));
    if (kind === "link") fs.symlinkSync(fs.readlinkSync(from), to);
    if (kind === "link" || kind === "folder") continue;
    fs.copyFileSync(from, to, fs.constants.COPYFILE_FICLONE);
    fs.chmodSync(to, kind === "program" ? 0o755 : 0o644);
  }
}
