import * as fs from "node:fs";
import * as util from "node:util";

/**
 * Reads a file for a program of Mesos.
 *
 * @throws Error with the C library's text, which differs from Node's
 */
export function fileText(file: string): string {
  try {
    return fs.readFileSync(file, "utf8");
  } catch (error) {
    const { errno, message } = error as NodeJS.ErrnoException;
    const text = errno === undefined ? message : (util.getSystemErrorMap().get(errno)?.[1] ?? message);
    throw new Error(text.charAt(0).toUpperCase() + text.slice(1));
  }
}
