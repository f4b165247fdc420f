import { printable } from "../../client/terminal/text";
import type { RunOptions, SimulatedProject } from "../../simulation/project/simulated-project";

/** Arguments of `cdktf deploy` and `destroy` for the stack `mesos` alone. */
export const MESOS_STACK = [
  "mesos",
  "--auto-approve",
  "--skip-provider-lock",
  "--terraform-parallelism",
  "40",
];

/** The same for both stacks of the app. */
export const BOTH_STACKS = ["mesos", "sock-shop", ...MESOS_STACK.slice(1)];

/** Number of lines shown from the output of a failed command. */
const SHOWN = 40;

/**
 * Runs `cdktf` in a project.
 *
 * @param env more variables of its environment
 * @returns its output
 * @throws Error with the end of its output, if it fails
 */
export async function cdktf(
  project: SimulatedProject,
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
  options?: Omit<RunOptions, "env">,
): Promise<string> {
  const { code, output } = await project.cdktf(args, { ...options, env });
  if (code === 0) return output;
  const lines = output
    .split("\n")
    .map(printable)
    .filter((line) => line.trim() !== "");
  throw new Error(`cdktf ${args[0]} ended with ${code}:\n${lines.slice(-SHOWN).join("\n")}`);
}
