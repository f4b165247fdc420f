import * as fs from "node:fs";
import * as path from "node:path";
import { isStray } from "../../lib/contracts/stray-files";
import { shellWord } from "../../lib/contracts/shell-word";
import { timedLine } from "../../client/terminal/text";
import type { Inspection } from "../../lib/compose/inspection";
import type { ClusterPlan } from "./cluster-plan";
import { composeSource, isBeside, type SourceOptions } from "./compose-source";
import { copyInstalled, install } from "./install";
import { findOrigin, type Origin, packOrigin, VENDOR } from "./packages";
import { planCluster } from "./plan-cluster";
import { unsetSecretLines } from "./compose-program";
import { SECRETS_FILE } from "./secrets";
import { flagFor, remediesIn } from "./service-flags";
import { withProgress } from "./run-program";
import { realSurroundings } from "./surroundings";
import { writeTemplate } from "./template-files";

export interface NewProjectOptions extends SourceOptions {
  /** Its folder, as the user wrote it. It must be empty or missing. */
  readonly folder: string;
  /** Compose files whose services it runs, instead of the example. */
  readonly compose?: readonly string[];
  /** Prints a line for people to read. */
  readonly print: (line: string) => void;
  /** Ends the work early. */
  readonly signal: AbortSignal;
}

/**
 * Creates a project with an application and its cluster, and installs its packages.
 *
 * @throws Error if the folder is in use, if something in a Compose file is refused, or if a phase fails; the folder is then as it was before
 */
export async function newProject(options: NewProjectOptions): Promise<void> {
  const { folder, compose, print, signal } = options;
  const project = path.resolve(folder);
  const origin = findOrigin();
  const announce = (text: string) => print(timedLine(process.uptime(), text));
  const [flag = options.page && "--page"] = remediesIn(options).map(flagFor);
  if (flag && !compose) throw new Error(`${flag} is for a Compose file; add --compose FILE`);
  const around = realSurroundings(print, signal);
  if (compose) announce(`reading ${compose.join(", ")}`);
  const source = compose && (await composeSource(compose, project, options, around));
  const undo = claim(project, folder);
  let plan: ClusterPlan;
  try {
    plan = await planCluster(options, source?.inspection, around);
    announce(
      `writing ${source || plan.isMinimal ? "main.ts" : "main.ts, web/ and new passwords"} to ${project}`,
    );
    writeTemplate(project, plan, source);
    await addPackages(project, origin, options);
  } catch (error) {
    undo();
    const reason = signal.aborted ? "interrupted" : (error as Error).message;
    throw new Error(`${reason}\nno project was created, and its files are removed`, { cause: error });
  }
  announce("done");
  printAdvice(plan, options, source?.inspection);
}

function addPackages(project: string, origin: Origin, { print, signal }: NewProjectOptions): Promise<void> {
  return withProgress(print, async (announce) => {
    announce(`packing cdktf-mesos into ${VENDOR}/`);
    const work = [
      copyInstalled(project, origin, signal),
      packOrigin(origin, path.join(project, VENDOR), announce, signal),
    ] as const;
    // if one fails, the other must end before its files are removed
    await Promise.allSettled(work);
    const [, tarball] = await Promise.all(work);
    announce("installing packages with npm");
    await install(project, origin, tarball, signal);
  });
}

/** Prints the notes on a new project, and the next steps. */
export function printAdvice(
  { kind, notes, todos, backup, isMinimal }: ClusterPlan,
  { folder, compose, print }: Pick<NewProjectOptions, "folder" | "compose" | "print">,
  inspection?: Inspection,
): void {
  print(["", ...notes].join("\n"));
  if (todos.length > 0)
    print(`\nBefore you deploy (a rehearsal needs none of this):\n${todos.join("\n").replace(/^/gm, "  ")}`);
  const unset = inspection ? unsetSecretLines(inspection) : [];
  if (unset.length > 0) print(["", ...unset].join("\n"));
  if (compose?.some((file) => isBeside(file, folder)))
    print(
      `\nDeploys keep the project out of images and uploads. If you also run docker build, list its folder in .dockerignore.`,
    );
  if (backup)
    print(
      `\nKeep a copy of ${SECRETS_FILE}${compose ? " and of your .env" : ""} outside this computer, such as in a password manager. Nobody can read the backups without their password.`,
    );
  const passwords = `The passwords are in ${SECRETS_FILE}. Git ignores that file, so keep a copy elsewhere.`;
  const files = compose ? "The Compose file stays where it is, and each deploy reads it." : passwords;
  print(`\n${isMinimal ? "" : `${files} `}Next:\n`);
  const commands = [
    `cd ${shellWord(folder)}`,
    isMinimal
      ? "npx cdktf-mesos rehearse          # try it on simulated machines"
      : "npx cdktf-mesos rehearse --keep   # try it on simulated machines; prints a URL, and runs until Ctrl-C",
    `${`npx ${isMinimal ? "cdktf" : "cdktf-mesos"} deploy`.padEnd(33)} # on ${kind === "aws" ? "AWS" : "your own hosts"}; shows its plan, and asks`,
    ...(backup ? ["npx cdktf-mesos run backup        # makes the first backup now"] : []),
  ];
  for (const command of commands) print(`  ${command}`);
}

/** Creates the folder, or checks that it is empty. @returns a function that removes all that is put there afterwards */
function claim(project: string, written: string): () => void {
  const found = fs.statSync(project, { throwIfNoEntry: false });
  const namesIn = () => fs.readdirSync(project).filter((name) => !isStray(name));
  const entries = found?.isDirectory() ? namesIn() : [];
  if (written === "" || found?.isDirectory() === false || entries.length > 0) {
    const content = entries.length > 0 ? `, which contains ${JSON.stringify(entries[0])}` : "";
    throw new Error(
      `the folder must be new or empty, got ${JSON.stringify(written)}${content}; choose another one`,
    );
  }
  const created = fs.mkdirSync(project, { recursive: true });
  return () => {
    const made = created ? [created] : namesIn().map((name) => path.join(project, name));
    for (const entry of made) fs.rmSync(entry, { recursive: true, force: true });
  };
}
