import { spawn } from "node:child_process";
import { once } from "node:events";
import * as path from "node:path";
import { createInterface } from "node:readline";
import type { Lab } from "../../tools/simulation/lab";
import type { SimulatedProject } from "../../tools/simulation/project/simulated-project";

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
 * Runs the command `sock-shop` as somebody does who has sourced the project's environment.
 *
 * @throws Error with the end of its output, if it fails
 */
export async function sockShop(
  project: SimulatedProject<Lab>,
  args: readonly string[],
  { env, print }: SockShopOptions = {},
): Promise<void> {
  const environment = path.join(project.project, "..", "environment");
  project.writeEnvironment(environment, env);
  const script = 'source "$1"; shift; exec node "$@"';
  const child = spawn("bash", ["-c", script, "bash", environment, COMMAND, ...args], {
    cwd: project.project,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    createInterface(stream).on("line", (line) => {
      lines.push(line);
      print?.(line);
    });
  }
  const [code] = (await once(child, "close")) as [number | null];
  if (code === 0) return;
  throw new Error(`sock-shop ${args.join(" ")} ended with ${code}:\n${lines.slice(-SHOWN).join("\n")}`);
}
