/** The file `TASK.completion` beside a definition with `mayComplete`. It exists once a task of that definition has exited with 0, or has failed for good. */
import type { Completion } from "../../protocol/hand-over-format";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

export type { Completion };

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

/** Whether the replica does not start again. */
export function isFinal({ holds, failure }: Completion): boolean {
  return holds || failure !== undefined;
}

/** Lets a definition run again that has completed, or has failed for good. */
export function revokeCompletion(host: Store, task: string): void {
  const last = readCompletion(host, task);
  if (last !== undefined && isFinal(last))
    writeCompletion(host, task, { ...last, holds: false, failure: undefined, serial: last.serial + 1 });
}
