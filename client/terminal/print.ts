import { basename } from "node:path";

const ALIASES = ["sock-shop", "cdktf-mesos-tools"];

const typed = basename(require.main?.filename ?? "", ".js");

/** The name of the program that the user typed, for help, hints and errors. */
export const COMMAND: string = ALIASES.includes(typed) ? typed : "cdktf-mesos";

/** Whether the user typed `sock-shop`. Its help also lists `load-test`, and its `open` implies `--addresses`, which scripts rely on. */
export const IS_SHOP_ALIAS: boolean = COMMAND === "sock-shop";

/** Prints a result to standard output, and ends the line. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Prints progress or a hint to standard error, and ends the line. */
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

/**
 * Lets this command finish its work if the reader of its output ends early, as `head` does, or `tee` on Ctrl-C. Without
 * this, Node would end the command with a stack trace.
 */
export function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
}
