/** Quick signs that the stacks of the last synth no longer lead to the state. */
import * as fs from "node:fs";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { backendOf, movedState } from "./backend";
import { manifestFile } from "./manifest";
import { outputFolder, readStack, stackFolder, stackNames } from "./stack-files";

/** Files that may be part of a program. */
const SOURCE = /^cdktf\.json$|\.(?:[cm]?[jt]s|py|go|java|cs)$/;

const RENAMED = "the project's folder was renamed";

/** Why the stacks of a project cannot be used; undefined if they can. */
export function whyUnusable(project: string): string | undefined {
  const names = stackNames(project);
  if (names.length === 0) return "this folder has no synthesized stacks yet";
  try {
    const templates = names.map((name) => readStack(stackFolder(project, name)));
    return templates.some((one) => movedState(project, backendOf(one))) ? RENAMED : undefined;
  } catch {
    return "the last synth is incomplete";
  }
}

/** @throws Error if the stacks would lead Terraform to an empty state in the project's former folder */
export function refuseRenamed(project: string): void {
  if (whyUnusable(project) === RENAMED) throw new Error(`${RENAMED}; run this once without --skip-synth`);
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
