/** The guard against a deploy from a checkout that lacks a part of its commit, or a git-ignored file that is live. */
import * as fs from "node:fs";
import * as path from "node:path";
import { ALLOW_MISSING_VARIABLE, INPUTS_FILE, type TaskInputs } from "../../../lib/contracts/checkout-format";
import { exists } from "../../../lib/contracts/existence";
import type { LiveTask } from "../../../lib/contracts/release-format";
import { liesIn } from "../../../lib/contracts/upload-format";
import { takenBy } from "../../../lib/contracts/docker-ignore";
import { printable } from "../../terminal/text";

/** The inputs of a stack's tasks in this checkout. A task whose sources are not in git has none. */
export interface Inputs {
  /** The folder to which their paths are relative. */
  readonly project: string;
  readonly byTask: ReadonlyMap<string, TaskInputs>;
}

/** @param names the services and jobs that count; by default all */
export function readInputs(stackFolder: string, project: string, names?: readonly string[]): Inputs {
  const file = path.join(stackFolder, INPUTS_FILE);
  const all = JSON.parse(exists(file) ? fs.readFileSync(file, "utf8") : "{}") as Record<string, TaskInputs>;
  return { project, byTask: new Map(Object.entries(all).filter(([name]) => names?.includes(name) ?? true)) };
}

/** The message that refuses a deploy, unless nothing is missing or the user has agreed. */
export function missingInputsRefusal(inputs: Inputs, live: readonly LiveTask[]): string | undefined {
  const gaps = [...new Set([...inputs.byTask.values()].flatMap((one) => one.gaps))];
  const lost = live.flatMap((task) => lostFiles(inputs, task).map((file) => `  ${file}, for ${task.name}`));
  if (gaps.length + lost.length === 0 || process.env[ALLOW_MISSING_VARIABLE] === "true") return undefined;
  const ofCommit = [
    "this checkout is incomplete:",
    ...gaps.flatMap((gap) => gap.replace(/^/gm, "  ").split("\n")),
  ];
  const ignored = [
    "the last deploy had these files, which git ignores and this checkout lacks:",
    ...lost,
    "Copy them here. If an image does not need one, list it in .dockerignore.",
  ];
  return [
    ...(gaps.length > 0 ? ofCommit : []),
    ...(lost.length > 0 ? ignored : []),
    `To deploy without them, run npx cdktf-mesos deploy --allow-missing, or set ${ALLOW_MISSING_VARIABLE}=true.`,
  ]
    .map(printable)
    .join("\n");
}

/** A file that no build or mount of the task would take any more is not lost. */
function lostFiles({ project, byTask }: Inputs, { name, ignoredFiles = [] }: LiveTask): string[] {
  const sources = byTask.get(name)?.sources ?? [];
  return ignoredFiles.filter((one) => {
    const [file, isFolder] = [path.resolve(project, one), one.endsWith("/")];
    const isWanted = sources.some((source) => {
      const folder = path.resolve(project, source.path);
      return liesIn(file, folder) && takenBy(source.rules)(path.relative(folder, file), isFolder);
    });
    return isWanted && !isPresent(file);
  });
}

/** Docker leaves an empty folder in the place of a missing source. */
function isPresent(file: string): boolean {
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  return stats?.isDirectory() ? fs.readdirSync(file).length > 0 : stats !== undefined;
}
