import { spawn } from "node:child_process";
import { renameSync } from "node:fs";
import * as path from "node:path";
import type { Lab } from "../../simulation/lab";
import { type CommandRun, outputOf } from "../../simulation/project/command-run";
import type { SimulatedProject } from "../../simulation/project/simulated-project";

const COMMAND = path.join(__dirname, "../../tools/bin/sock-shop.js");

/** Number of lines shown from the output of a failed command. */
const SHOWN = 30;

/** Options for `sockShop`. */
export interface SockShopOptions {
  /** More variables of its environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Takes each line of its output. */
  readonly print?: (line: string) => void;
}

/**
 * Runs the command `sock-shop`, and returns its output.
 *
 * @throws Error with the end of its output, if it fails
 */
export async function sockShop(
  project: SimulatedProject<Lab>,
  args: readonly string[],
  options?: SockShopOptions,
): Promise<string> {
  const { code, output } = await trySockShop(project, args, options);
  if (code === 0) return output;
  throw new Error(
    `sock-shop ${args.join(" ")} ended with ${code}:\n${output.split("\n").slice(-SHOWN).join("\n")}`,
  );
}

/** Runs `sock-shop` in a shell that has sourced the project's environment, and returns its exit code, all its output, and stdout alone. */
export async function trySockShop(
  project: SimulatedProject<Lab>,
  args: readonly string[],
  { env, print }: SockShopOptions = {},
): Promise<CommandRun & { readonly stdout: string }> {
  const environment = path.join(project.project, "..", "environment");
  // The shell of another command may be reading it.
  project.writeEnvironment(`${environment}.new`, env);
  renameSync(`${environment}.new`, environment);
  const script = 'source "$1"; shift; exec node "$@"';
  const child = spawn("bash", ["-c", script, "bash", environment, COMMAND, ...args], {
    cwd: project.project,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let stdout = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  const run = await outputOf(child, print);
  return { ...run, stdout };
}
