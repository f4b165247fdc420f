import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "../../../simulation/project/command-run";
import type { Rehearsal } from "../../../simulation/rehearsal";
import type { RehearsedProject } from "../../../simulation/rehearsal/rehearsed-project";
import { BOTH_STACKS } from "../../../__tests__/drills/cdktf-command";
import { declareVersion, firstResponses, frontEnds } from "./front-end";

/** The two commands that deploy, with the arguments that the manual gives them. */
export const DEPLOYS = {
  ours: ["cdktf-mesos", "deploy", "--auto-approve"],
  cdktf: ["cdktf", "deploy", ...BOTH_STACKS],
} as const;

/** Seconds from the command until each phase of an update is done. */
export type UpdateTimes = Readonly<
  Record<"install" | "running" | "taskAnswer" | "shopAnswer" | "end", number>
>;

/** A deploy that has ended. Times are in milliseconds since 1970. */
interface Deploy {
  readonly begin: number;
  readonly end: number;
  /** Number of resources that it has created or replaced. */
  readonly created: number;
}

/** How long requests go on after the deploy has ended, if the new version has not answered yet. */
const TIMEOUT_MS = 10_000;

/**
 * Deploys both stacks of a running shop without changes.
 *
 * @returns its seconds
 * @throws Error if the deploy fails or changes something
 */
export async function deployUnchanged(
  project: RehearsedProject,
  command: readonly string[],
): Promise<number> {
  const deployed = await deploy(project, command);
  requireCreated(deployed, 0);
  return (deployed.end - deployed.begin) / 1000;
}

/**
 * Deploys a new version of the front end, and requests its home page meanwhile.
 *
 * @throws Error if the deploy fails or changes anything else, or the new version does not answer
 */
export async function deployUpdate(
  project: RehearsedProject,
  command: readonly string[],
  version: number,
): Promise<UpdateTimes> {
  const { account } = project;
  declareVersion(project.project, version);
  const stop = new AbortController();
  const responses = firstResponses(account, version, stop.signal);
  const deployed = await deploy(project, command).catch((error: unknown) => {
    stop.abort();
    throw error;
  });
  const timer = setTimeout(() => stop.abort(), TIMEOUT_MS);
  const { task, shop } = await responses;
  clearTimeout(timer);
  // the task, and the record of the release
  requireCreated(deployed, 2);
  if (task === undefined || shop === undefined) {
    const way = task === undefined ? "at its own address" : "through the router";
    throw new Error(`version ${version} of the front end was deployed, but did not answer ${way}`);
  }
  const since = (at: number): number => (at - deployed.begin) / 1000;
  const journal = launcherJournal(account, frontEnds(account).at(-1)?.task ?? "");
  return {
    install: since(timeOf(journal, /./)),
    running: since(timeOf(journal, /TASK_RUNNING/)),
    taskAnswer: since(task),
    shopAnswer: since(shop),
    end: since(deployed.end),
  };
}

/**
 * Runs a command, through npx as users do.
 *
 * @throws Error with the end of its output, if it fails
 */
export async function deploy(project: RehearsedProject, command: readonly string[]): Promise<Deploy> {
  const before = new Set(resourceIds(project));
  const env = { ...process.env, ...project.variables() };
  const begin = Date.now();
  const child = spawn("npx", ["--no-install", ...command], {
    cwd: project.project,
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const { code, output } = await outputOf(child);
  const end = Date.now();
  if (code !== 0) throw new Error(`${command.join(" ")} exited with ${code}:\n${output.slice(-4000)}`);
  return { begin, end, created: resourceIds(project).filter((id) => !before.has(id)).length };
}

function resourceIds(project: RehearsedProject): string[] {
  const resources = project.stacks().flatMap((stack) => project.state(stack).resources);
  return resources
    .filter(({ mode }) => mode === "managed")
    .flatMap(({ instances }) => instances.map(({ attributes }) => attributes.id));
}

function requireCreated({ created }: Deploy, count: number): void {
  if (created !== count)
    throw new Error(`the deploy must create or replace ${count} resources, got ${created}`);
}

/** The lines about a task in the master's journal. It is read from its file, because `journalctl` prints whole seconds. */
function launcherJournal(account: Rehearsal, task: string): string[] {
  const master = account.machines().find(({ name }) => name.includes("master"));
  const root = account.machine(master?.id ?? "")?.root;
  if (root === undefined) throw new Error("the rehearsal must have a running master");
  return readFileSync(join(root, "../journal.log"), "utf8")
    .split("\n")
    .filter((text) => text.includes(task));
}

/** Time of the first line that matches, in milliseconds since 1970. */
function timeOf(lines: readonly string[], pattern: RegExp): number {
  const line = lines.find((text) => pattern.test(text));
  if (line === undefined)
    throw new Error(`the launcher must log ${pattern}; update development/bench/update/update-run.ts`);
  return Date.parse(line.slice(0, line.indexOf(" ")));
}
