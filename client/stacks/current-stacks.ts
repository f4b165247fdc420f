/** Runs the synth for commands that need it. A program can read any file or variable, so only running it shows what it declares. */
import * as path from "node:path";
import { progress } from "../terminal/print";
import { isProject, readCdktfJson } from "./cdktf-json";
import { FolderInUse } from "./folder-lock";
import { outputFolder } from "./stack-files";
import { settledProjects, synthesize } from "./synthesize";

/** The option `--skip-synth`. */
export interface SynthOptions {
  readonly skipSynth?: boolean;
}

/**
 * Synthesizes a project, unless this process has done or skipped that already, or the folder has no program. While another command
 * uses the stacks, they stay as they are.
 *
 * @param reason completes "synthesizing, because"
 * @returns whether it has synthesized now
 * @throws Error with the program's output, if it fails
 */
export function synthesizeOnce(project: string, { skipSynth }: SynthOptions = {}, reason?: string): boolean {
  if (settledProjects.has(path.resolve(project))) return false;
  settledProjects.add(path.resolve(project));
  if (skipSynth || !isProject(project) || !readCdktfJson(project).app) return false;
  progress(reason === undefined ? "synthesizing the stacks" : `synthesizing, because ${reason}`);
  try {
    synthesize(project);
    return true;
  } catch (error) {
    if (!(error instanceof FolderInUse)) throw error;
    progress("another command is using the stacks, so this one takes them without your later edits");
    return false;
  }
}

/** The same for the project in the current folder, if the user has named the folder of one of its stacks, or none. */
export function synthesizeFor(folder: string | undefined, options: SynthOptions): void {
  if (folder === undefined || path.resolve(folder, "../..") === path.resolve(outputFolder(".")))
    synthesizeOnce(".", options);
}
