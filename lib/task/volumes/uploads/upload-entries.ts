/** Turns the files of a source into the entries of a manifest, and these into a version. */
import { createHash } from "node:crypto";
import { readlinkSync } from "node:fs";
import { join, posix } from "node:path";
import { findDatabases, isOpaque } from "../../../contracts/databases";
import type { FileDigest } from "../../../contracts/file-digest";
import { shortHash } from "../../../contracts/short-hash";
import { type SourceFiles } from "./source-files";
import { EMPTY_FILE, type UploadEntry, type UploadManifest } from "../../../contracts/upload-format";

/** A folder with only these counts as empty. PostgreSQL would refuse to start in it. */
const PLACEHOLDER = /^\.(?:gitkeep|keep|gitignore|DS_Store)$/;

/**
 * The entries of a source. A database of which a part cannot be read is left out as a whole.
 *
 * @param secrets paths in the source. `files` lacks them all
 */
export function uploadEntries(
  { source, root, isWritable }: Pick<UploadManifest, "source" | "root" | "isWritable">,
  files: SourceFiles,
  digests: ReadonlyMap<string, FileDigest>,
  { withdrawn = [], emptied = [] }: Partial<Record<"withdrawn" | "emptied", readonly string[]>> = {},
): Pick<UploadManifest, "entries" | "leftOut" | "withdrawn"> {
  const inVolume = (path: string) => posix.join(root, path);
  const natures = new Map(
    [...files.entries, ...files.skipped].map(({ path }) => [inVolume(path), digests.get(path)?.nature]),
  );
  const databaseOf = isWritable ? findDatabases(root, natures) : () => undefined;
  const unreadable = files.skipped.filter(({ isUnreadable }) => isUnreadable);
  const partial = new Set(unreadable.flatMap(({ path }) => databaseOf(inVolume(path)) ?? []));
  const isEmpty = files.entries.slice(1).every(({ path }) => PLACEHOLDER.test(path));
  const entries = files.entries
    .slice(0, isEmpty ? 1 : undefined)
    .map(({ path, kind, isPrivate, isGroupOnly }): UploadEntry => {
      const digest = digests.get(path);
      const detail = kind === "link" ? readlinkSync(join(source, path)) : digest?.sum;
      return {
        path: inVolume(path),
        content: detail === undefined ? kind : `${kind}:${detail}`,
        database: databaseOf(inVolume(path)),
        ...(isWritable && kind === "file" && isOpaque(path, digest?.nature) && { isOpaque: true }),
        ...(isPrivate && { isPrivate }),
        ...(isGroupOnly && { isGroupOnly }),
      };
    });
  const mountPoints = emptied.filter((path) => files.excluded.includes(path));
  const leftOut = [...files.excluded, ...files.skipped.map(({ path }) => path)].filter(
    (path) => !mountPoints.includes(path),
  );
  return {
    entries: [
      ...entries.filter(({ database = "" }) => !partial.has(database)),
      ...mountPoints.map((path) => ({ path: inVolume(path), content: EMPTY_FILE })),
    ],
    leftOut: [...leftOut.map(inVolume), ...partial],
    withdrawn: withdrawn.map(inVolume),
  };
}

/** A short hash of the entries, for the state. The content of databases does not count, as a deploy never updates them. */
export function versionOf(entries: readonly UploadEntry[], salt: string): string {
  const hash = createHash("sha256");
  for (const { path, content, database } of entries) {
    if (database === undefined) hash.update(`${path}\0${content}\0`);
    else if (database === path) hash.update(`${path}\0\0`);
  }
  return shortHash(hash.digest(), salt);
}
