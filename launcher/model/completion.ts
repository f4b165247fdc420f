/** The file `TASK.completion` beside a definition with `mayComplete`. It exists once a task of that definition has exited with 0. */
import type { Host } from "../system/ports";
import { parseJson } from "./definition";

/** The last run of a definition that has exited with 0 by itself. */
export interface Completion {
  /** The ids of the task, its framework and its agent. */
  readonly task: string;
  readonly framework: string;
  readonly agent: string;
  /** False if the replica must run all the same, as after `restart`. */
  readonly holds: boolean;
  /** Grows with each change. Masters take the highest from each other, so no clock decides. */
  readonly serial: number;
}

type Store = Pick<Host, "files" | "paths">;

export function completionFile({ paths }: Store, task: string): string {
  return `${paths.tasks}/${task}.completion`;
}

/** Undefined if the file is missing or damaged. The replica then runs, unless another master knows better. */
export function readCompletion(host: Store, task: string): Completion | undefined {
  return parseJson<Completion>(host.files.read(completionFile(host, task)));
}

export function writeCompletion(host: Store, task: string, completion: Completion): void {
  host.files.write(completionFile(host, task), `${JSON.stringify(completion)}\n`);
}

/** Lets a definition that has completed run again. */
export function revokeCompletion(host: Store, task: string): void {
  const last = readCompletion(host, task);
  if (last?.holds) writeCompletion(host, task, { ...last, holds: false, serial: last.serial + 1 });
}
