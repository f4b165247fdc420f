/** Notes the state of a task's data before a new image first starts on it, and compares that before a rollback. */
import * as fs from "node:fs";
import { parsed } from "../../../../lib/contracts/attempt";
import { ifPresent } from "../../../../lib/contracts/existence";
import type { DataGuard, FilledMount } from "../../../../lib/contracts/fill-request";
import { ifReachable } from "../../../runtime/model/errors";
import { isReachable } from "../../../runtime/system/node-disk";
import { isDataFile, isDataFolder } from "../changed-data";
import { md5 } from "./filling";
import { run } from "./programs";
import { type Place, Root } from "./root";

/** The file `before-update-REPLICA-MOUNT` in the folder of a volume, beside its `data`. */
interface Mark {
  readonly version: string;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** That of the mounted folder or file. A restore replaces it. */
  readonly inode: number;
  /** A hash of the paths of the data files, which shows that one was removed or renamed. */
  readonly paths: string;
}

/** Stands for a mark that is no JSON. It fits no data, so the next update replaces it. */
const DAMAGED: Mark = { version: "", time: 0, inode: -1, paths: "" };

/** A writable mount, and the folder of its volume. */
export interface Guarded {
  readonly volume: string;
  readonly mount: FilledMount;
}

/** Keeps a mark of the same version, as the new image may have run since. */
export function markData(one: Guarded, guard: DataGuard): void {
  const place = open(one);
  if (place === undefined || markOf(one, guard)?.inode === place.stat().ino) return;
  const { paths } = survey(place, one.mount, Infinity);
  const mark: Mark = { version: guard.version, time: Date.now(), inode: place.stat().ino, paths };
  const file = fileOf(one, guard);
  fs.writeFileSync(`${file}.new`, JSON.stringify(mark));
  run(["sync", `${file}.new`]);
  fs.renameSync(`${file}.new`, file);
  run(["sync", one.volume]);
}

/** Describes a change since the mark. Undefined if the data is unchanged, or has no mark. */
export function changeOf(one: Guarded, guard: DataGuard): string | undefined {
  const place = open(one);
  const mark = markOf(one, guard);
  if (mark === DAMAGED) return `${one.mount.path} may have been written: its record from before is damaged`;
  if (place === undefined || mark?.inode !== place.stat().ino) return undefined;
  const { paths, written } = survey(place, one.mount, mark.time);
  if (written !== undefined) return `${JSON.stringify(one.mount.path + written)} was written`;
  return paths === mark.paths ? undefined : `files in ${one.mount.path} were added, removed or renamed`;
}

/** Call it when the old version may start, which then writes the data itself. */
export function forgetMark(one: Guarded, guard: DataGuard): void {
  if (markOf(one, guard) !== undefined) fs.unlinkSync(fileOf(one, guard));
}

function fileOf({ volume, mount }: Guarded, { replica }: DataGuard): string {
  return `${volume}/before-update-${replica}-${md5(mount.subPath)}`;
}

function open({ volume, mount: { subPath } }: Guarded): Place | undefined {
  if (!isReachable(`${volume}/data`)) return undefined;
  const data = new Root(`${volume}/data`);
  return data.walk(subPath, "folder", false) ?? data.walk(subPath, "file", false);
}

function markOf(one: Guarded, guard: DataGuard): Mark | undefined {
  const text = ifPresent(() => fs.readFileSync(fileOf(one, guard), "utf8"));
  const mark = parsed<Mark>(text);
  if (text !== undefined && mark === undefined) return DAMAGED;
  return mark?.version === guard.version ? mark : undefined;
}

/** Hashes the paths of all data files, and finds one that was written after a time. */
function survey(top: Place, { fill }: FilledMount, time: number): { paths: string; written?: string } {
  let paths = "";
  // A file may be dated ahead, and a new owner changes only the second time.
  const isWritten = ({ mtimeMs, ctimeMs }: fs.Stats): boolean => Math.min(mtimeMs, ctimeMs) > time;
  let written = top.stat().isFile() && isWritten(top.stat()) ? "" : undefined;
  const visit = (folder: Place, path: string): void => {
    const names: string[] = [];
    for (const bytes of fs.readdirSync(folder.path, "buffer").sort(Buffer.compare)) {
      const [name, stat] = [bytes.toString(), ifReachable(() => fs.lstatSync(folder.entry(bytes)))];
      const inner = stat?.isDirectory() && isDataFolder(name) ? folder.child(bytes, "folder") : undefined;
      if (inner !== undefined) visit(inner, `${path}/${name}`);
      inner?.close();
      if (!stat?.isFile() || !isDataFile(name, stat.size)) continue;
      names.push(name);
      if (isWritten(stat)) written ??= `${path}/${name}`;
    }
    // A deploy's uploads and an image's own files come and go with the version.
    if (names.length > 0 && (fill === "own" || fill === "shared"))
      paths = md5([paths, path, ...names].join("\0"));
  };
  if (top.stat().isDirectory()) visit(top, "");
  return { paths, written };
}
