import { COMMAND } from "./command-name";

/** Prints a result to standard output, and ends the line. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Prints a step or a hint to standard error, and ends the line. */
export function progress(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Prints a problem to standard error, after the name of the program that controls a cluster. */
export function warn(text: string): void {
  progress(`${COMMAND}: ${text}`);
}

/** The output of a command that checks something. */
export interface Report {
  readonly lines: readonly string[];
  readonly ok: boolean;
}

/** Prints a report, and sets the exit code to 0 if it is ok, otherwise to 1. */
export function printReport({ lines, ok }: Report): void {
  print(lines.join("\n"));
  process.exitCode = ok ? 0 : 1;
}
