import {
  type ClusterOutput,
  ownOutputs,
  type StackOutputs,
} from "../../client/cluster/outputs/cluster-outputs";
import { outputsInLocalState } from "../../client/stacks/local-state";
import { jsonIn, runTerraform } from "../../client/terraform/run-terraform";
import type { PlannedStack } from "../../client/terraform/stack-runner";

/** The clusters in the outputs that the last deploy of a stack has left. */
export async function deployedClusters(
  { folder, plan }: Pick<PlannedStack, "folder" | "plan">,
  signal: AbortSignal,
): Promise<ClusterOutput[]> {
  if (plan === undefined) return ownOutputs(await outputsIn(folder, signal));
  const before = Object.entries(plan.output_changes ?? {}).flatMap(([key, { before: value }]) =>
    value ? [[key, { value }] as const] : [],
  );
  return ownOutputs(Object.fromEntries(before));
}

/** All outputs that the last deploy of a stack has left. */
export async function outputsIn(folder: string, signal: AbortSignal): Promise<StackOutputs> {
  const local = outputsInLocalState(folder) as StackOutputs | undefined;
  if (local !== undefined) return local;
  const { code, output } = await runTerraform(["output", "-no-color", "-json"], { folder, signal });
  return code === 0 ? jsonIn<StackOutputs>(output) : {};
}
