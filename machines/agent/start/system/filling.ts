/** Copies the files of an image into a folder of a volume, which other tasks may have mounted, and may write to. */
import type * as crypto from "node:crypto";
import * as fs from "node:fs";
import { ifPresent } from "../../../../lib/contracts/existence";
import { run } from "./programs";
import { Place } from "./root";

/** The name by which the records in volumes know a text: that of `md5sum <<<TEXT`. */
export function md5(text: string): string {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- most starts do without it, and it takes some milliseconds to load
  return (require("node:crypto") as typeof crypto).createHash("md5").update(`${text}\n`).digest("hex");
}

/** Makes a complete copy in the volume's own folder, which no task sees, and returns its path. The caller must have locked that folder. */
export function completeCopy(source: string, volume: string): string {
  const copy = `${volume}/new`;
  run(["rm", "-rf", copy]);
  run(["cp", "--archive", source, copy]);
  run(["sync", "--file-system", volume]);
  return copy;
}

/** Adds a complete copy, and replaces nothing. */
export function copyInto(folder: Place, source: string, volume: string): void {
  const copy = completeCopy(source, volume);
  moveInto(folder, Place.at(copy));
  run(["rm", "-rf", copy]);
}

function moveInto(folder: Place, copy: Place): void {
  const original = copy.stat();
  for (const name of fs.readdirSync(copy.path, "buffer")) {
    if (moveUnlessThere(copy, folder, name)) continue;
    const [to, from] = [folder.child(name, "folder"), copy.child(name, "folder")];
    if (to && from) moveInto(to, from);
    for (const place of [to, from]) place?.close();
  }
  if (!isUntouched(folder)) return;
  fs.chownSync(folder.path, original.uid, original.gid);
  fs.chmodSync(folder.path, original.mode);
}

/** Moves an entry, unless its name is taken. */
export function moveUnlessThere(from: Place, to: Place, name: Buffer): boolean {
  if (ifPresent(() => fs.lstatSync(to.entry(name))) !== undefined) return false;
  try {
    fs.renameSync(from.entry(name), to.entry(name));
  } catch (error) {
    // The data may be on a disk of its own.
    if ((error as NodeJS.ErrnoException).code !== "EXDEV") throw error;
    const own = (place: Place) =>
      `${fs.realpathSync("/proc/self")}/fd/${place.descriptor}/${name.toString()}`;
    run(["mv", "--no-target-directory", own(from), own(to)]);
  }
  return true;
}

/** Whether a folder still has the owner and the mode with which we have created it. */
export function isUntouched(folder: Place): boolean {
  const { uid, mode } = folder.stat();
  return uid === process.geteuid?.() && (mode & 0o5777) === 0o755;
}
