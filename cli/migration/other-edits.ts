/** The parts of Terraform's plan that go beyond the migration. */
import { clusterOf } from "../../client/cluster/deployed-cluster";
import { chooseCluster, type StackOutputs } from "../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { removedVolumes } from "../../client/cluster/volumes/deployed-volumes";
import { summarize, summaryLines } from "../deploy/summary";
import { isWiped } from "../deploy/summary/machines";
import { isProvisionerType, type Plan } from "../../client/terraform/plan";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import type { FoundCluster } from "./old-clusters";
import { isNode } from "./read-facts";
import { readMachine } from "./survey";

const LATER = "take that edit back until the cluster is migrated";

/** The summary of a plan without its tasks and scripts; no lines if nothing is left. */
export function otherLines(planned: PlannedStack): string[] {
  const summary = summarize(planned);
  const lines = summaryLines(planned.name, {
    ...summary,
    // The migration replaces the machines of a group.
    machines: summary.machines.filter(
      (one) => !one.addresses.some((at) => at.startsWith("aws_autoscaling_group.")),
    ),
    services: [],
    jobs: [],
    access: summary.access.filter(({ addresses }) => addresses.some((one) => one.startsWith("aws_iam"))),
    images: summary.images.filter(({ action }) => action !== "check"),
    uploads: summary.uploads.filter(({ action }) => action !== "check"),
    data: summary.data.filter(({ action }) => action !== "may-lose"),
    others: summary.others.filter(({ type }) => !isProvisionerType(type)),
    outputsChange: false,
    notes: [],
  }).slice(1);
  return lines.length === 0 ? [] : [`The stack ${planned.name} also changes:`, ...lines];
}

/** A refusal for each volume and each live machine that the plan of a cluster's own stack would remove. */
export async function harmfulEdits({
  name,
  output,
  stacks: [{ planned, stack }],
}: FoundCluster): Promise<string[]> {
  if (planned?.plan === undefined) return [];
  const refusals = removedVolumes(planned.plan).map(
    (volume) => `the deploy would remove the volume ${volume}; ${LATER}`,
  );
  const wiped = summarize(planned).machines.filter(isWiped);
  if (wiped.length === 0) return refusals;
  const outputs = (stack.state.outputs ?? {}) as StackOutputs;
  const before = chooseCluster(outputs, name);
  if (before === undefined)
    return [...refusals, `the deploy would remove ${wiped.map((one) => one.name).join(", ")}; ${LATER}`];
  const cluster = await withKeyAgents(clusterOf(before, stack.folder));
  const staying = [...clusterOf(output, stack.folder).instanceIds.values()];
  for (const [host, id] of cluster.instanceIds)
    if (!staying.includes(id) && (await readMachine(cluster, host).then(isNode, () => false)))
      refusals.push(`the deploy would remove or replace the machine ${host}, which still runs; ${LATER}`);
  return refusals;
}

/** The resources that a plan deletes or replaces, apart from our scripts and the groups that AWS scales. */
export function deletedBy({ resource_changes: changes = [] }: Plan = {}): string[] {
  return changes.flatMap(({ address, type = "", change }) =>
    change.actions.includes("delete") && !isProvisionerType(type) && type !== "aws_autoscaling_group"
      ? address
      : [],
  );
}
