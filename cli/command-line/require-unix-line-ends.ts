import { readFileSync } from "node:fs";

/**
 * Checks that bash can read the scripts of this clone. If this file has Unix line ends, so do the scripts.
 *
 * @throws Error for a clone that Git for Windows made, with the commands that convert it
 */
export function requireUnixLineEnds(file: string): void {
  if (!readFileSync(file, "utf8").includes("\r")) return;
  throw new Error(
    "this clone has Windows line ends (CRLF), which bash cannot read; commit your changes, then convert it: " +
      "git rm -rq --cached . && git reset -q --hard",
  );
}
