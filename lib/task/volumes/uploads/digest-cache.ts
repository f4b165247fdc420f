import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { attempt } from "../../../contracts/attempt";
import { digestOf, type FileDigest } from "../../../contracts/file-digest";
import { readJson } from "../../../contracts/text-file";
import type { SourceEntry } from "./source-files";

/** Some file systems count time in increments of two seconds, so a younger file may change again and keep its time. */
const SETTLED_MS = 2000;

/**
 * The digests of a source's files, by their paths. A file is read only if it has changed since the last synth.
 *
 * @param cache the file that keeps them, if any
 */
export function cachedDigests(
  source: string,
  entries: readonly SourceEntry[],
  cache: string | undefined,
): Map<string, FileDigest> {
  const known =
    cache === undefined ? undefined : attempt(() => new Map(readJson<[string, FileDigest][]>(cache)));
  const [digests, cached] = [new Map<string, FileDigest>(), new Map<string, FileDigest>()];
  const settled = Date.now() - SETTLED_MS;
  for (const { path, kind, size, inode, changedAt } of entries) {
    if (kind === "folder" || kind === "link") continue;
    const key = `${inode} ${size} ${changedAt} ${path}`;
    const digest = known?.get(key) ?? digestOf(join(source, path));
    digests.set(path, digest);
    if (changedAt < settled) cached.set(key, digest);
  }
  if (cache !== undefined && [...cached.keys()].some((key) => !known?.has(key))) {
    fs.mkdirSync(dirname(cache), { recursive: true });
    fs.writeFileSync(cache, JSON.stringify([...cached]), { mode: 0o600 });
  }
  return digests;
}
