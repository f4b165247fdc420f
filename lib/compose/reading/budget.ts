import * as fs from "node:fs";
import { decodeText } from "../../contracts/text-file";
import { Fatal, Unreadable } from "./findings";
import type { Place } from "./tree";
import { statsOf } from "../../private/file-kind";

/** Largest Compose file or file of variables, in KiB. */
export const LARGEST_FILE_KIB = 256;

/** Most services of an application, and of each of its files. */
export const MOST_SERVICES = 200;

/** Compose reads it as an empty file, so it serves as the default in `${EXTRA_ENV:-/dev/null}`. */
export const NO_FILE = "/dev/null";

/** For all files of an application, with aliases, variables and ranges written out. */
const MOST = { files: 300, values: 200_000, characters: 8_000_000 };

/** Counts the work for one application, so that aliases, variables and includes that multiply end it early. */
export class Budget {
  /** The files that had bytes which are no UTF-8. */
  public readonly filesInOtherEncodings = new Set<string>();
  private readonly used = { files: 0, values: 0, characters: 0 };

  /** @throws Fatal if that is more than is left */
  public spend(at: Place, kind: keyof typeof MOST, amount: number): void {
    this.used[kind] += amount;
    if (this.used[kind] <= MOST[kind]) return;
    throw new Fatal(
      `an application must have at most ${MOST[kind]} ${kind}, with its aliases, variables, ranges and includes written out, ` +
        "got more; look for some that multiply",
      at,
    );
  }

  /**
   * Reads a Compose file or a file of variables, with LF for each line break. Bytes that are no UTF-8 become U+FFFD, which does no harm
   * in a comment; `reportAlteredValues` refuses a value that has one.
   *
   * @throws Unreadable if it is missing, too large or no text
   */
  public read(file: string): string {
    const [name, at] = [JSON.stringify(file), { file, line: 0 }];
    this.spend(at, "files", 1);
    if (file === NO_FILE) return "";
    const stats = statsOf(file);
    if (stats === undefined) throw new Unreadable(`there is no file ${name}; create it, or correct the path`);
    if (!stats.isFile()) throw new Unreadable(`${name} must be a file, got a folder or a device`);
    if (stats.size > LARGEST_FILE_KIB * 1024)
      throw new Unreadable(`${name} must have at most ${LARGEST_FILE_KIB} KiB, got ${stats.size} bytes`);
    this.spend(at, "characters", stats.size);
    const text = decodeText(readBytes(file));
    if (text.includes("\0")) throw new Unreadable(`${name} is no text in UTF-8; save it in UTF-8`);
    if (text.includes("\ufffd")) this.filesInOtherEncodings.add(file);
    return text.replace(/\r\n?/g, "\n");
  }
}

/** @throws Unreadable with the system's reason */
export function readBytes(file: string): Buffer {
  try {
    return fs.readFileSync(file);
  } catch (error) {
    throw new Unreadable(`${JSON.stringify(file)} cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
}
