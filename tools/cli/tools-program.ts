import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Command, program } from "commander";
import { ignoreClosedOutput } from "../terminal/closed-output";
import { TOOLS_COMMAND } from "../terminal/command-name";
import { requireUnixLineEnds } from "../command-line/require-unix-line-ends";

/** Gives the program these tools, and the option `--version`. */
export function addTools(commands: readonly Command[]): void {
  const { version } = JSON.parse(readFileSync(join(__dirname, "../package.json"), "utf8")) as {
    version: string;
  };

  program
    .version(version)
    .hook("preAction", () => requireUnixLineEnds(__filename))
    .showHelpAfterError();
  for (const command of commands) program.addCommand(command);
}

/** Runs the tool that the command line names. If it fails, the exit code is 1. */
export function runTool(): void {
  // a command must still destroy everything it created
  ignoreClosedOutput();

  program.parseAsync().catch((error: unknown) => {
    process.stderr.write(`${TOOLS_COMMAND}: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  });
}
