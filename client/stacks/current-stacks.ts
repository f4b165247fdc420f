/** Runs the synth for commands that need it. A program can read any file or variable, so only running it shows what it declares. */
import * as fs from "node:fs";
import * as path from "node:path";
import { progress } from "../terminal/print";
import { isProject, readCdktfJson } from "./cdktf-json";
import { FolderInUse } from "./folder-lock";
import { outputFolder, readStack, stackFolder, stackNames } from "./stack-files";
import { settledProjects, synthesize } from "./synthesize";
import { attempt } from "../../lib/contracts/attempt";
import { backendOf, movedState } from "./backend";
import { environmentOfShell, environmentsIn } from "./environments";
import { manifestFile, readManifest } from "./manifest";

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

/** Files that may be part of a program. */
const SOURCE = /^cdktf\.json$|\.(?:[cm]?[jt]s|py|go|java|cs)$/;

const UNUSABLE = {
  missing: "this folder has no synthesized stacks yet",
  renamed: "the project's folder was renamed",
  incomplete: "the last synth is incomplete",
};

/** Why the stacks of a project cannot be used; undefined if they can. */
export function whyUnusable(project: string): string | undefined {
  const fault = faultOf(project);
  return fault && UNUSABLE[fault];
}

function faultOf(project: string): keyof typeof UNUSABLE | undefined {
  const names = stackNames(project);
  if (names.length === 0) return "missing";
  try {
    const templates = names.map((name) => readStack(stackFolder(project, name)));
    return templates.some((one) => movedState(project, backendOf(one))) ? "renamed" : undefined;
  } catch {
    return "incomplete";
  }
}

/** @throws Error if the stacks would lead Terraform to an empty state in the project's former folder */
export function refuseRenamed(project: string): void {
  if (faultOf(project) === "renamed")
    throw new Error(`${UNUSABLE.renamed}; run this once without --skip-synth`);
}

/** Whether the last synth was for another environment than this command's. Its list of stacks is then of no use. */
export function hasOtherManifest(project: string): boolean {
  const [first] = attempt(() => readManifest(project)) ?? [];
  if (first === undefined) return false;
  const chosen = environmentsIn(stackFolder(project, first.name))?.chosen;
  const ofShell = environmentOfShell();
  if (ofShell !== undefined) return chosen !== ofShell;
  return chosen !== undefined && !stackNames(project).includes(first.name);
}

/** Whether a source file in the project's folder, or one level below it, is newer than the last synth. */
export function wasEdited(project: string): boolean {
  const timeOf = (file: string) => fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const synthTime = timeOf(manifestFile(project));
  const folders = entriesOf(project).filter((one) => one !== outputFolder(project));
  return [...folders, ...folders.flatMap(entriesOf)].some(
    (file) => SOURCE.test(path.basename(file)) && timeOf(file) > synthTime,
  );
}

/** None for a file, or for a folder that only another user can read. */
function entriesOf(folder: string): string[] {
  const names = attempt(() => fs.readdirSync(folder)) ?? [];
  return names.flatMap((name) => (/^\.|^node_modules$/.test(name) ? [] : path.join(folder, name)));
}
