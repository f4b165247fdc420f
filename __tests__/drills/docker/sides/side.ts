import * as fs from "node:fs";
import * as path from "node:path";
import type { Lab } from "../../../../simulation/lab";
import type { CommandRun } from "../../../../simulation/project/command-run";

/** The server has this address on both sides, each of which has a network of its own. */
export const SERVER = "192.168.1.11";

/** The state of a container that runs. */
export interface Replica {
  readonly service: string;
  readonly isHealthy: boolean;
}

/** The sizes that the engine has for a container; 0 if it has none. */
export interface Sizes {
  readonly limitBytes: number;
  readonly reservedBytes: number;
  readonly reservedCpus: number;
  readonly limitCpus: number;
  readonly limitProcesses: number;
}

/** A copy of a Compose project, under Docker or under us. */
export interface Side extends Pick<Lab, "network" | "addName"> {
  /** The folder of the Compose file. */
  readonly folder: string;
  /** Values that a step keeps for a later one. */
  readonly notes: Map<string, string>;
  /** Runs a line of Bash that begins with the words after `docker compose`, or our equivalent. */
  compose(line: string): Promise<CommandRun>;
  replicas(): Promise<Replica[]>;
  sizes(service: string): Promise<Sizes>;
}

/** @throws Error with the output, unless the command exits with 0 */
export async function succeeded(run: Promise<CommandRun>): Promise<string> {
  const { code, output } = await run;
  if (code === 0) return output;
  throw new Error(`exit code ${code}: ${output.slice(-3000)}`);
}

/** A step that runs a command of Compose, which must succeed. */
export function compose(line: string): (side: Side) => Promise<string> {
  return (side) => succeeded(side.compose(line));
}

/** Copies one of `projects` into a folder, and returns the copy. */
export function copyProject(name: string, parent: string): string {
  const folder = path.join(parent, name);
  fs.cpSync(path.join(__dirname, "../projects", name), folder, { recursive: true });
  return folder;
}

/** Writes a file of the project. */
export function write({ folder }: Pick<Side, "folder">, file: string, text: string): void {
  fs.writeFileSync(path.join(folder, file), text);
}

/** Gives `VERSION` a new value in `.env`, and notes it as `version`. */
export function raiseVersion(side: Side): void {
  const version = String(Number(side.notes.get("version") ?? 1) + 1);
  side.notes.set("version", version);
  fs.appendFileSync(path.join(side.folder, ".env"), `VERSION=${version}\n`);
}
