import type { Construct } from "constructs";
import { refusalIn, requireSimulatedShell, SIMULATED_SHELL } from "../private/simulated-shell";
import { stackVariable } from "../private/shared-children";

/**
 * Keeps a simulation's copy of a project away from real machines. Plain `terraform` runs no synth, so the stack checks its shell too.
 *
 * @throws Error in such a copy, if the shell lacks the simulation's environment
 */
export function guardSimulatedCopy(scope: Construct): void {
  requireSimulatedShell(process.cwd());
  const refusal = refusalIn(process.cwd());
  // A validation would not stop a plan with targets, but a missing value does. Terraform's question shows the description.
  if (refusal !== undefined) stackVariable(scope, SIMULATED_SHELL, { type: "bool", description: refusal });
}
