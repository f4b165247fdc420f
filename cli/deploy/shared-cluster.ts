import { environmentsAmong } from "../../client/cluster/environment-scope";
import { environmentsIn } from "../../client/stacks/environments";
import { clusterSummaries, type Template } from "../../client/stacks/template";
import { COMMAND } from "../../client/terminal/print";
import type { PlannedStack } from "../../client/terraform/stack-runner";
import { PRODUCTION } from "../../lib/contracts/environment-format";
import { deployedClusters } from "./deployed-clusters";
import { queryCluster } from "./summary/masters";

/**
 * Only the masters know the previews that other computers have deployed. If they do not answer, the destroy goes on.
 *
 * @throws Error with the fix, if a cluster of this stack still has tasks of other environments
 */
export async function refuseDeployedEnvironments(planned: PlannedStack, signal: AbortSignal): Promise<void> {
  const record = environmentsIn(planned.folder);
  if (record?.chosen !== PRODUCTION || planned.plan === undefined) return;
  const created = createdClusters(planned.template);
  for (const output of await deployedClusters(planned, signal)) {
    if (!created.includes(output.name ?? "")) continue;
    const tasks = [...((await queryCluster(output, planned.folder))?.keys() ?? [])];
    const others = environmentsAmong(record.names, tasks);
    if (others.length === 0) continue;
    const commands = others.map((name) => `\n  npx ${COMMAND} destroy ${name}`).join("");
    throw new Error(`other environments run on the cluster ${output.name}; destroy them first:${commands}`);
  }
}

/** The names of the clusters that a stack creates. */
export function createdClusters(template: Template): string[] {
  return clusterSummaries(template).flatMap(([, one]) => (one.isImported ? [] : one.name));
}
