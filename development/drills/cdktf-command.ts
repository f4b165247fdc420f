import type { Lab } from "../../tools/simulation/lab";
import type { SimulatedProject } from "../../tools/simulation/project/simulated-project";

/** Arguments with which both stacks of the app are deployed and destroyed. */
export const BOTH_STACKS = [
  ...["mesos", "sock-shop"],
  ...["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", "40"],
];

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
  project: SimulatedProject<Lab>,
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
): Promise<string> {
  const { code, output } = await project.cdktf(args, { env });
  if (code === 0) return output;
  throw new Error(`cdktf ${args[0]} ended with ${code}:\n${output.split("\n").slice(-SHOWN).join("\n")}`);
}
