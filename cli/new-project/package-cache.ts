/** Keeps packed packages in the user's cache, by a hash of their sources. It only saves time, so none of its failures is an error. */
import { createHash, randomUUID } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { gunzipSync } from "node:zlib";
import { cacheFolder } from "../../client/system/programs";
import { isStray } from "../../lib/contracts/stray-files";
import { succeeds } from "../../lib/contracts/attempt";

/** Number of tarballs in the cache. Each has about 4 MB. */
const MOST_CACHED = 10;

const folder = () => path.join(cacheFolder(), "packages");

/** A hash of the names, contents and executable bits of files, and of all that are in folders. It leaves out `node_modules` and stray files. */
export function hashSources(root: string, sources: readonly string[]): string {
  const hash = createHash("sha256");
  const add = (name: string): void => {
    const file = path.join(root, name);
    const found = fs.statSync(file, { throwIfNoEntry: false });
    if (found?.isFile())
      hash.update(`${name}\0${found.mode & 0o111} ${found.size}\0`).update(fs.readFileSync(file));
    const entries = found?.isDirectory() ? fs.readdirSync(file).sort() : [];
    for (const entry of entries) if (entry !== "node_modules" && !isStray(entry)) add(`${name}/${entry}`);
  };
  sources.forEach(add);
  return hash.digest("hex").slice(0, 32);
}

/** Writes a tarball from the cache to this path. @returns whether the cache had it, undamaged */
export function takeCached(hash: string, tarball: string): boolean {
  return succeeds(() => {
    const content = fs.readFileSync(entryOf(hash, tarball));
    // this verifies the checksum
    gunzipSync(content);
    fs.writeFileSync(tarball, content);
  });
}

/** Adds a tarball to the cache, and removes the oldest ones. Other runs see either a whole file or none. */
export function addToCache(hash: string, tarball: string): void {
  try {
    fs.mkdirSync(folder(), { recursive: true, mode: 0o700 });
    const draft = path.join(folder(), randomUUID());
    fs.writeFileSync(draft, fs.readFileSync(tarball));
    fs.renameSync(draft, entryOf(hash, tarball));
    const newestFirst = fs
      .readdirSync(folder())
      .map((name) => path.join(folder(), name))
      .map((file) => ({ file, written: fs.statSync(file).mtimeMs }))
      .sort((one, other) => other.written - one.written);
    for (const { file } of newestFirst.slice(MOST_CACHED)) fs.rmSync(file, { force: true });
  } catch {
    // the cache is read-only or full, or another run is pruning it
  }
}

function entryOf(hash: string, tarball: string): string {
  return path.join(folder(), `${hash}-${path.basename(tarball)}`);
}
