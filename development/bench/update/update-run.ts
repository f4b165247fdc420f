import { readFileSync } from "node:fs";
import { join } from "node:path";
import { plainText } from "../../../tools/terraform/deploy-log";
import type { Rehearsal } from "../../../tools/simulation/rehearsal";
import type { RehearsedProject } from "../../../tools/simulation/rehearsal/rehearsed-project";
import { onBothStacks } from "../launch-run";
import { declareVersion, firstAnswers, frontEnds } from "./front-end";

/** Seconds from the command until each step of a deploy is done. */
export type DeployTimes = Readonly<Record<"cli" | "synth" | "mesos" | "plan" | "end", number>>;

/** The same for an update, which has more steps. */
export type UpdateTimes = DeployTimes &
  Readonly<Record<"upload" | "install" | "running" | "taskAnswer" | "shopAnswer", number>>;

/** A line of output, and its time in milliseconds since 1970. */
interface Line {
  readonly at: number;
  readonly text: string;
}

/** A deploy that has ended. Times are in milliseconds since 1970. */
interface Deploy {
  readonly begin: number;
  readonly end: number;
  readonly lines: readonly Line[];
}

/** How long requests go on after the deploy has ended, if the new version has not answered yet. */
const PATIENCE_MS = 10_000;

/**
 * Deploys both stacks of a running shop without changes.
 *
 * @throws Error if the deploy fails or changes something
 */
export async function deployUnchanged(project: RehearsedProject, parallelism: number): Promise<DeployTimes> {
  const deployed = await deploy(project, parallelism);
  requireReplaced(deployed, 0);
  return deployTimes(deployed);
}

/**
 * Deploys a new version of the front end, and requests its home page meanwhile.
 *
 * @throws Error if the deploy fails or changes anything else, or the new version does not answer
 */
export async function deployUpdate(
  project: RehearsedProject,
  parallelism: number,
  version: number,
): Promise<UpdateTimes> {
  const { account } = project;
  declareVersion(project.project, version);
  const stop = new AbortController();
  const answers = firstAnswers(account, version, stop.signal);
  const deployed = await deploy(project, parallelism).catch((error: unknown) => {
    stop.abort();
    throw error;
  });
  const timer = setTimeout(() => stop.abort(), PATIENCE_MS);
  const { task, shop } = await answers;
  clearTimeout(timer);
  requireReplaced(deployed, 1);
  if (task === undefined || shop === undefined) {
    const way = task === undefined ? "at its own address" : "through the router";
    throw new Error(`version ${version} of the front end was deployed, but did not answer ${way}`);
  }
  const since = (at: number): number => (at - deployed.begin) / 1000;
  const journal = unitJournal(account, frontEnds(account).at(-1)?.task ?? "");
  return {
    ...deployTimes(deployed),
    upload: since(timeOf(deployed.lines, /Executing: .*\bstart-service\b/)),
    install: since(timeOf(journal, / Started /)),
    running: since(timeOf(journal, / Received status update TASK_RUNNING /)),
    taskAnswer: since(task),
    shopAnswer: since(shop),
  };
}

async function deploy(project: RehearsedProject, parallelism: number): Promise<Deploy> {
  const lines: Line[] = [];
  const begin = Date.now();
  await onBothStacks(project, "deploy", parallelism, (line) => {
    lines.push({ at: Date.now(), text: plainText(line) });
  });
  return { begin, end: Date.now(), lines };
}

function deployTimes({ begin, end, lines }: Deploy): DeployTimes {
  const since = (at: number): number => (at - begin) / 1000;
  const mesos = timeOf(lines, /Apply complete!/);
  const ofShop = lines.filter(({ at }) => at > mesos);
  return {
    cli: since(timeOf(lines, /Synthesizing/)),
    synth: since(timeOf(lines, /Stacks? deploying/)),
    mesos: since(mesos),
    plan: since(timeOf(ofShop, /No changes\.|Plan: \d+ to add/)),
    end: since(end),
  };
}

/** Checks that a deploy changed nothing in `mesos`, and replaced this many resources in `sock-shop`. */
function requireReplaced({ lines }: Deploy, count: number): void {
  const got = lines.flatMap(({ text }) => /Apply complete! Resources: (.*)\./.exec(text)?.[1] ?? []);
  const wanted = [0, count].map((each) => `${each} added, 0 changed, ${each} destroyed`);
  if (got.join() !== wanted.join()) {
    throw new Error(`the two stacks must report ${JSON.stringify(wanted)}, got ${JSON.stringify(got)}`);
  }
}

/** The master's journal of a task's unit. It is read from its file, because `journalctl` prints whole seconds. */
function unitJournal(account: Rehearsal, task: string): Line[] {
  const master = account.machines().find(({ name }) => name.includes("master"));
  const root = account.machine(master?.id ?? "")?.root;
  if (root === undefined) throw new Error("the rehearsal must have a running master");
  return readFileSync(join(root, "../journal.log"), "utf8")
    .split("\n")
    .filter((text) => text.includes(` mesos-task@${task}.service `))
    .map((text) => ({ at: Date.parse(text.slice(0, text.indexOf(" "))), text }));
}

/** Time of the first line that matches. */
function timeOf(lines: readonly Line[], pattern: RegExp): number {
  const line = lines.find(({ text }) => pattern.test(text));
  if (line === undefined) {
    throw new Error(`a deploy must log ${pattern}; update development/bench/update/update-run.ts`);
  }
  return line.at;
}
