/**
 * Edits that reached the stacks only because a command synthesized by itself. `renew`, `replace` and `move-data` deploy the stacks that
 * the user has synthesized, which scripts rely on, but need consent for these edits.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { outputFolder, stackFolder, stackNames } from "./stack-files";

const markOf = (project: string): string => join(outputFolder(project), "unasked-edits");

/** Runs a synth that the user did not ask for, and notes if it changes a stack. The note stays, so a second try is refused too. */
export function notingEdits<Result>(project: string, synth: () => Result): Result {
  const before = stacksHash(project);
  try {
    return synth();
  } finally {
    if (existsSync(outputFolder(project)) && stacksHash(project) !== before)
      writeFileSync(markOf(project), "");
  }
}

/** Removes the note, because the user has run the synth. */
export function acceptEdits(project: string): void {
  rmSync(markOf(project), { force: true });
}

/** The options of a command after its synth: with `withEdits`, unless there is a note. */
export function withAcceptedEdits<Options extends { readonly withEdits?: boolean }>(
  options: Options,
  project = ".",
): Options {
  return { ...options, withEdits: options.withEdits ?? !existsSync(markOf(project)) };
}

function stacksHash(project: string): string {
  const hash = createHash("sha256");
  for (const folder of stackNames(project).map((name) => stackFolder(project, name)))
    hash.update(readFileSync(join(folder, "cdk.tf.json")));
  return hash.digest("hex");
}
