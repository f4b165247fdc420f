import * as fs from "node:fs";
import { ifPresent } from "../../../../lib/contracts/existence";
import type { Entry, Flags, Pieces, Source, Warn } from "../messages";
import { joined, meansFolder, quoted, sourceName } from "../paths";
import { requireWhole } from "./database-parts";
import { STAGE } from "./staging";
import { failure, type Site, typeOf } from "./tree";

const CHUNK = 1 << 18;

/** Measures the source at a typed path. `root` is its plain path. */
export function readSource(
  site: Site,
  typed: string,
  { followLink, force }: Flags,
  warn: Warn,
): { source: Source; root: string; pieces: Pieces } {
  const root = site.resolve(typed, followLink === true || meansFolder(typed));
  const type = site.tree.type(root);
  if (type === undefined) throw new Error(`${quoted(typed)} does not exist`);
  if (type !== "folder" && meansFolder(typed)) throw new Error(`${quoted(typed)} is not a folder`);
  const reason = whySkipped(site, root, type);
  if (reason !== undefined) throw new Error(`cannot copy ${quoted(typed)}: it is ${reason}`);
  if (type === "file" && force !== true) requireWhole(site, root);
  // Each lookup then begins at the root of the copy.
  const inner = type === "folder" ? { ...site, tree: site.tree.within(root) } : site;
  let bytes = 0;
  for (const { size } of entriesOf(inner, root, "", () => undefined)) bytes += size;
  const source = { kind: type === "folder" ? type : "file", name: sourceName(typed), bytes } as const;
  return { source, root, pieces: piecesOf(inner, root, warn) };
}

function whySkipped(site: Site, path: string, type: string): string | undefined {
  return site.barred?.(path) ?? (type === "other" ? "a socket, a pipe or a device" : undefined);
}

/** @param linked the first path of each file that has several */
function* entriesOf(
  site: Site,
  root: string,
  path: string,
  warn: Warn,
  linked = new Map<string, string>(),
): Generator<Entry> {
  const [{ tree }, whole] = [site, joined(root, path)];
  const stats = tree.stats(whole);
  if (stats === undefined) return warn(`${site.shown(whole)} was deleted during the copy`);
  const type = typeOf(stats);
  const reason = whySkipped(site, whole, type);
  if (type === "other" || reason !== undefined)
    return warn(`skipped ${site.shown(whole)}, which is ${reason}`);
  if (type === "file" && stats.nlink > 1) {
    // The number of an inode may be too large for a float.
    const { dev, ino } = tree.at(whole, (file) => fs.lstatSync(file, { bigint: true }));
    const key = `${dev} ${ino} ${stats.ctimeMs}`;
    const target = linked.get(key);
    if (target !== undefined) return yield { path, type: "hard link", ...factsOf(stats), size: 0, target };
    linked.set(key, path);
  }
  yield { path, type, ...factsOf(stats), ...(type === "link" && { target: tree.link(whole) }) };
  for (const name of type === "folder" ? tree.names(whole) : [])
    if (!name.startsWith(STAGE)) yield* entriesOf(site, root, joined(path, name), warn, linked);
}

function factsOf(stats: fs.Stats): Omit<Entry, "path" | "type"> {
  const { uid, gid, mode, size, mtimeMs } = stats;
  return {
    uid,
    gid,
    mode: mode & 0o7777,
    size: stats.isFile() ? size : 0,
    time: Math.max(0, mtimeMs / 1000),
  };
}

function* piecesOf(site: Site, root: string, warn: Warn): Generator<Entry | Buffer> {
  const buffer = Buffer.alloc(CHUNK);
  for (const entry of entriesOf(site, root, "", warn)) {
    const path = joined(root, entry.path);
    try {
      if (entry.type !== "file") yield entry;
      else if (
        !(yield* fileOf(
          entry,
          ifPresent(() => site.tree.open(path)),
          buffer,
        ))
      )
        warn(`${site.shown(path)} has changed during the copy`);
    } catch (error) {
      throw failure(`read ${site.shown(path)}`, error);
    }
  }
}

/** Reads a file up to its present size, closes it, and returns whether it has stayed the same. */
function* fileOf(entry: Entry, file: number | undefined, buffer: Buffer): Generator<Entry | Buffer, boolean> {
  if (file === undefined) return false;
  try {
    const stats = fs.fstatSync(file);
    yield { ...entry, ...factsOf(stats) };
    for (let left = stats.size; left > 0;) {
      const length = fs.readSync(file, buffer, 0, Math.min(left, buffer.length), null);
      if (length === 0) throw new Error("it has shrunk during the copy");
      left -= length;
      yield buffer.subarray(0, length);
    }
    return fs.fstatSync(file).mtimeMs === stats.mtimeMs;
  } finally {
    fs.closeSync(file);
  }
}
