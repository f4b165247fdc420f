import type { QueryAll } from "../../../client/cluster/data-guard";
import { resultsOf } from "../../../client/cluster/launcher/masters";
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { isInScope } from "../../../client/cluster/environment-scope";
import { mastersOf } from "../../../client/cluster/launcher";
import type { LauncherError } from "../../../client/cluster/launcher/session";
import { type ClusterOutput, ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { clusterSummaries } from "../../../client/stacks/template";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { type Change, changesOf, uploadsAmendments, stopsTasks, triggersOf } from "./changes";
import { agreed, type DeclarationsByCluster, type Declarations } from "./declarations";
import { changedTriggers, stoppedBy } from "./tasks";

/** Asks the masters of each cluster on which a plan changes services or jobs. It changes nothing there, and never fails. */
export async function fetchDeclarations(
  planned: PlannedStack,
  query = queryCluster,
): Promise<DeclarationsByCluster> {
  const ask = async (output: ClusterOutput) => [output.name, await query(output, planned.folder)] as const;
  return new Map(await Promise.all(clustersToQuery(planned).map(ask)));
}

/** The services and jobs of the cluster in an output; undefined if its masters cannot be asked. */
export async function queryCluster(output: ClusterOutput, folder: string): Promise<Declarations | undefined> {
  try {
    return await declarationsOn(await withKeyAgents(clusterOf(output, folder)));
  } catch {
    return undefined;
  }
}

/** Asks the masters of the cluster in an output, if there is one. Those that fail give no result: a deploy that needs them fails by itself. */
export function queryAll(output: ClusterOutput | undefined, folder: string): QueryAll {
  return async (request, params) => {
    try {
      return output ? await resultsOn(await withKeyAgents(clusterOf(output, folder)))(request, params) : [];
    } catch {
      return [];
    }
  };
}

/** The same for a cluster that a command has found. */
export function resultsOn(cluster: DeployedCluster): QueryAll {
  return async (request, params) => resultsOf(await mastersOf(cluster).each(request, params));
}

/** The services and jobs of a cluster; undefined unless at least half of its masters answer. */
export async function declarationsOn(cluster: DeployedCluster): Promise<Declarations | undefined> {
  const responses = await mastersOf(cluster).each("declarations", {});
  // A cluster without tasks has no launcher.
  const isEmpty = (error?: LauncherError) => error?.code === "no-launcher" && cluster.migration !== "due";
  const isOwn = ({ name }: { readonly name: string }) => isInScope(cluster, name);
  return agreed(responses.map(({ result, error }) => (isEmpty(error) ? [] : result?.filter(isOwn))));
}

/** The clusters as the last deploy has left them. One that a stack imports for the first time may have tasks of other stacks. */
export function clustersToQuery({ plan = {}, template }: PlannedStack): ClusterOutput[] {
  const changes = changesOf(plan, template);
  const imported = clusterSummaries(template).flatMap(([, one]) => (one.isImported ? one.name : []));
  const outputs = Object.entries(plan.output_changes ?? {}).flatMap(([name, change]) => {
    const isKnown = !/true/.test(JSON.stringify(change.after_unknown ?? false));
    const [before] = change.before ? ownOutputs({ [name]: { value: change.before } }) : [];
    const [after] = change.after && isKnown ? ownOutputs({ [name]: { value: change.after } }) : [];
    if (after === undefined) return before ?? [];
    if (before === undefined && imported.includes(after.name ?? "")) return after;
    return hasNewMasters(before, after, changes) ? after : (before ?? []);
  });
  return outputs.filter(({ name }) => {
    const own = changes.filter(({ cluster }) => cluster === name);
    return own.some(stopsTasks) && own.some(concernsTasks);
  });
}

/** Whether other masters are set up already. `recover` applies only that part first, which does not write the outputs. */
function hasNewMasters(
  before: ClusterOutput | undefined,
  after: ClusterOutput,
  changes: readonly Change[],
): boolean {
  const launchers = changes.filter((one) => one.cluster === after.name && "master_url" in triggersOf(one)[1]);
  return (
    launchers.length > 0 &&
    launchers.every(({ action }) => action === undefined) &&
    !before?.masters.some((old) => after.masters.some((one) => one.instance_id === old.instance_id))
  );
}

function concernsTasks(change: Change): boolean {
  if (change.action === undefined) return false;
  if (stoppedBy(change) !== undefined) return change.action === "destroy";
  if (uploadsAmendments(change)) return changedTriggers(change).includes("amendments");
  return triggersOf(change).some((side) => "repair" in side || "policies" in side);
}
