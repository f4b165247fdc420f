import { fileText } from "../../../mesos/file-text";
import { FlagTable, loadFlags, usageOf } from "../../../mesos/flag-loader";
import { logLine } from "../../../mesos/log-line";
import { MESSAGES } from "../../../mesos/messages";
import { UsageError } from "../../../mesos/usage-error";

/** Version of Mesos that the stand-ins report. */
export const VERSION = "1.11.0";

/** Error that ends a program, with the message of the real one. */
export class Fatal extends Error {}

/** Writes a line to the log, which is standard error. */
export function log(level: "I" | "W" | "E", source: string, text: string): void {
  process.stderr.write(`${logLine(level, new Date(), process.pid, source, text)}\n`);
}

/** Logs the error and ends the program, as the real ones do. */
export function die(source: string, error: unknown): never {
  const message = error instanceof Fatal ? error.message : String((error as Error).stack ?? error);
  log("E", source, MESSAGES.exit(message));
  process.exit(1);
}

/**
 * Reads a program's flags from its command line and its environment; a wrong one ends it, and so does `--help`.
 *
 * @param required flags without which it does not start
 */
export function programFlags(program: string, table: FlagTable, required: readonly string[]): unknown {
  const all: FlagTable = { help: { read: () => true, boolean: true }, ...table };
  try {
    const flags = loadFlags(all, { args: process.argv.slice(2), env: process.env, readFile: fileText });
    if (flags.help === true) {
      console.log(usageOf(program, all));
      process.exit(0);
    }
    for (const name of required) {
      if (flags[name] === undefined) throw new UsageError(MESSAGES.requiredFlag(name));
    }
    return flags;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`${error.message}\n\n${usageOf(program, all)}`);
    process.exit(1);
  }
}

/** Seconds since 1970. */
export function now(): number {
  return Date.now() / 1000;
}
