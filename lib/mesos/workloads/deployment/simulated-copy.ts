import { TerraformStack, TerraformVariable } from "cdktf";
import type { Construct } from "constructs";
import { refusalIn, requireSimulatedShell, SIMULATED_SHELL } from "../../../private/simulated-shell";

/**
 * Keeps a simulation's copy of a project away from real machines. Plain `terraform` runs no synth, so the stack checks its shell too.
 *
 * @throws Error in such a copy, if the shell lacks the simulation's environment
 */
export function guardSimulatedCopy(scope: Construct): void {
  requireSimulatedShell(process.cwd());
  const [refusal, stack] = [refusalIn(process.cwd()), TerraformStack.of(scope)];
  if (refusal === undefined || stack.node.tryFindChild(SIMULATED_SHELL) !== undefined) return;
  // A validation would not stop a plan with targets, but a missing value does. Terraform's question shows the description.
  const variable = new TerraformVariable(stack, SIMULATED_SHELL, { type: "bool", description: refusal });
  variable.overrideLogicalId(SIMULATED_SHELL);
}
