import {
  type ClusterOutput,
  ownOutputs,
  type StackOutputs,
} from "../../client/cluster/outputs/cluster-outputs";
import { outputsInLocalState } from "../../client/stacks/local-state";
import { outputsOf, type Plan } from "../../client/terraform/plan";
import { jsonIn, runTerraform } from "../../client/terraform/run-terraform";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import type { MachineOutput } from "../../lib/contracts/output-format";

/** The clusters in the outputs that the last deploy of a stack has left. */
export async function deployedClusters(
  { folder, plan }: Pick<PlannedStack, "folder" | "plan">,
  signal: AbortSignal,
): Promise<ClusterOutput[]> {
  return ownOutputs(plan === undefined ? await outputsIn(folder, signal) : outputsOf(plan, "before"));
}

/** All outputs that the last deploy of a stack has left. */
export async function outputsIn(folder: string, signal: AbortSignal): Promise<StackOutputs> {
  const local = outputsInLocalState(folder) as StackOutputs | undefined;
  if (local !== undefined) return local;
  const { code, output } = await runTerraform(["output", "-no-color", "-json"], { folder, signal });
  return code === 0 ? jsonIn<StackOutputs>(output) : {};
}

/** A cluster as it is after a plan, with only those of its machines that have these values already. */
export function plannedCluster(
  plan: Plan | undefined,
  name: string | undefined,
  known: readonly (keyof MachineOutput)[] = ["host"],
): ClusterOutput | undefined {
  const output = ownOutputs(outputsOf(plan, "after")).find((one) => one.name === name);
  const exists = (machine: MachineOutput) => known.every((key) => key in machine);
  return (
    output && {
      ...output,
      masters: output.masters.filter(exists),
      agents: output.agents.filter(exists),
      urls: [],
    }
  );
}
