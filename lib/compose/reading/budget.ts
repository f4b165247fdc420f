import { readInput } from "../../private/input-file";
import { exists } from "../../contracts/existence";
import { decodeText } from "../../contracts/text-file";
import { Fatal, Unreadable } from "./findings";
import type { Place } from "./tree";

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
    if (!exists(file)) throw new Unreadable(`there is no file ${name}; create it, or correct the path`);
    const bytes = readBytes(file);
    this.spend(at, "characters", bytes.length);
    const text = decodeText(bytes);
    if (text.includes("\0")) throw new Unreadable(`${name} is no text in UTF-8; save it in UTF-8`);
    if (text.includes("\ufffd")) this.filesInOtherEncodings.add(file);
    return text.replace(/\r\n?/g, "\n");
  }
}

/** @throws Unreadable with the reason, also if the file is too large */
export function readBytes(file: string): Buffer {
  try {
    return readInput(file, LARGEST_FILE_KIB);
  } catch (error) {
    throw new Unreadable((error as Error).message);
  }
}
