import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** Exit code and complete output of a command. */
export interface CommandRun {
  readonly code: number;
  readonly output: string;
}

/**
 * Waits for the end of a process, and collects the lines of both its outputs. After a signal, the code is -1.
 *
 * @throws Error when the process cannot be started
 */
export async function outputOf(child: ChildProcess, onLine?: (line: string) => void): Promise<CommandRun> {
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    if (stream === null) continue;
    createInterface(stream).on("line", (line) => {
      lines.push(line);
      onLine?.(line);
    });
  }
  const [code] = (await once(child, "close")) as [number | null];
  return { code: code ?? -1, output: lines.join("\n") };
}
