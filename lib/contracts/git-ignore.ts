/** Adds to a `.gitignore`, for the synth and for commands. */
import * as fs from "node:fs";
import { join } from "node:path";
import { attempt } from "./attempt";
import { ignoredAmong } from "./git";
import { textOrEmpty } from "./text-file";

/**
 * Adds patterns to the `.gitignore` of a folder, also of one that is no repository yet. It leaves out those that Git ignores anyway, and
 * those that the file has with `!`.
 *
 * @throws Error if the file cannot be written
 */
export function ignoreInGit(folder: string, patterns: readonly string[]): void {
  const file = join(folder, ".gitignore");
  const text = textOrEmpty(file);
  const lines = text.split(/\r?\n/).map((line) => line.replace(/^!/, ""));
  const missing = patterns.filter((pattern) => !lines.includes(pattern));
  if (missing.length === 0) return;
  // Without an answer from git, all are added: a pattern too many does no harm, but a missing one could publish a secret.
  const ignored = attempt(() => ignoredAmong(folder, missing.map(exampleOf))) ?? [];
  const added = missing.filter((pattern) => !ignored.includes(exampleOf(pattern)));
  if (added.length > 0) fs.appendFileSync(file, `${/[^\n]$/.test(text) ? "\n" : ""}${added.join("\n")}\n`);
}

/** A path that a pattern matches. */
function exampleOf(pattern: string): string {
  return pattern.replace(/^\//, "").replace(/\/$/, "/*").replaceAll("*", "terraform.stack");
}
