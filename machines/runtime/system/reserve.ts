/**
 * Lets vital files be written on a disk that has no free block or inode. The reserve is a folder of spare files. To delete one would not
 * help, because the service that fills the disk takes freed space at once. So a spare gets the new text in place and is renamed, and the
 * file that it replaces becomes a spare.
 */
import * as fs from "node:fs";
import { dirname } from "node:path";
import { attempt, succeeds } from "../../../lib/contracts/attempt";
import { unless } from "../model/errors";
import { closing } from "./descriptors";
import { nodeDisk } from "./node-disk";
import type { Files } from "./ports";

const FULL = ["ENOSPC", "EDQUOT"];
const SMALL_BYTES = 4096;
/** A large spare holds the largest vital file, with at least this much space to grow. */
const GROWTH_BYTES = 64 * 1024;
const LARGE_SPARES = 8;
/** A try fails if another process takes that spare, or if the file system needs a block anyway. It then frees the spare for the next. */
const TRIES = 3;

export interface Reserve {
  /** On the same file system as the vital files. */
  readonly folder: string;
  /** Matches their paths. No other file may use up the reserve. They must have no plain secrets, as their old texts stay in spares. */
  readonly vital: RegExp;
  /** The number of small files that can be added while the disk stays full. */
  readonly smallSpares: number;
}

/** Each vital file that is written while the disk has free space also refills the reserve. */
export function withReserve(files: Files, reserve: Reserve): Files {
  return {
    ...files,
    write(path, text, mode = 0o600) {
      if (!reserve.vital.test(path)) return files.write(path, text, mode);
      try {
        files.write(path, text, mode);
      } catch (error) {
        const isFull = FULL.includes((error as NodeJS.ErrnoException).code ?? "");
        if (isFull && writeToSpare(reserve, path, Buffer.from(text), mode)) return;
        throw error;
      }
      refill(reserve, Buffer.byteLength(text));
    },
  };
}

/** Adds the missing spares, as far as the disk has free space. */
export function refill({ folder, smallSpares }: Reserve, largestBytes = 0): void {
  const largeBytes = (Math.ceil(largestBytes / GROWTH_BYTES) + 1) * GROWTH_BYTES;
  const draft = `${folder}/${process.pid}.new`;
  attempt(() => fs.mkdirSync(folder, 0o700));
  const isFilled = succeeds(() => {
    for (let number = 0; number < smallSpares + LARGE_SPARES; number++) {
      const [spare, bytes] = [`${folder}/${number}`, number < smallSpares ? SMALL_BYTES : largeBytes];
      if (capacityOf(spare) >= bytes) continue;
      nodeDisk.write(draft, Buffer.alloc(bytes, " "));
      nodeDisk.rename(draft, spare);
    }
  });
  if (!isFilled) attempt(() => nodeDisk.remove(draft));
}

function writeToSpare({ folder }: Reserve, path: string, text: Buffer, mode: number): boolean {
  const draft = `${folder}/${process.pid}.new`;
  const spares = nodeDisk
    .list(folder)
    .filter((name) => /^\d+$/.test(name))
    .map((name) => ({ spare: `${folder}/${name}`, bytes: capacityOf(`${folder}/${name}`) }))
    .filter(({ bytes }) => bytes >= text.length)
    .sort((one, other) => one.bytes - other.bytes);
  return spares.slice(0, TRIES).some(({ spare }) => {
    const isWritten = unless([...FULL, "ENOENT"], () => {
      nodeDisk.rename(spare, draft);
      // After a crash between the link and the rename below, a spare is still a vital file.
      if (fs.statSync(draft).nlink > 1) return false;
      closing(fs.openSync(draft, "r+"), (file) => {
        fs.writeFileSync(file, text);
        fs.ftruncateSync(file, text.length);
        fs.fchmodSync(file, mode);
        fs.fsyncSync(file);
      });
      attempt(() => fs.linkSync(path, spare));
      nodeDisk.rename(draft, path);
      nodeDisk.sync(dirname(path));
      return true;
    });
    nodeDisk.remove(draft);
    return isWritten;
  });
}

/** The bytes that fit into the blocks of a file; -1 if it is missing. */
function capacityOf(path: string): number {
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  return stats
    ? Math.max(stats.size, Math.min(stats.blocks * 512, Math.ceil(stats.size / SMALL_BYTES) * SMALL_BYTES))
    : -1;
}
