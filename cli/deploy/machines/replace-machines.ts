import { stackNames } from "../../../client/stacks/stack-files";
import { print } from "../../../client/terminal/print";
import { clusterSummaries } from "../../../client/stacks/template";
import type { DeployedCluster, DeployedProject } from "../../../client/cluster/deployed-cluster";
import { StackRunner } from "../../../client/terraform/stack-runner";
import { carryFolders } from "../../../client/cluster/volumes/carry-folders";
import { refuseLostBackups } from "../../../client/cluster/volumes/local-repositories";
import { copyRecords, passSavedRecords, saveRecords } from "./hand-over";
import { ALREADY_CHECKED, applyPreservingMachines, checkPlan, type MachineStack } from "./machine-stack";
import { isMaster, type NamedMachine } from "../../../client/cluster/machines/outdated";
import { recordChange } from "../../../client/cluster/releases/record";

/**
 * Replaces machines with the data of their folder volumes, and gives new masters the services with their records.
 *
 * @param acceptLoss whether a folder that cannot be copied may start empty
 */
export async function replaceMachines(
  project: DeployedProject,
  stack: MachineStack,
  machines: readonly NamedMachine[],
  acceptLoss = false,
): Promise<void> {
  const cluster = await project.cluster();
  const tags = machines.map(({ tag }) => tag);
  await refuseLostBackups(cluster, tags);
  // Only its own stack attaches a disk to the new machine.
  const withDisks = cluster.volumes
    ?.filter(({ machine = "" }) => tags.includes(machine))
    .map((one) => one.stack);
  const services = (machines.some(isMaster) || withDisks?.some(Boolean) ? otherStacks(project) : []).filter(
    (one) => withDisks?.includes(one.name) || (machines.some(isMaster) && mayUse(one, cluster)),
  );
  // With edits, a stack may need outputs that only the replacement deploys, so it cannot be planned yet.
  if (!stack.edits.withEdits)
    for (const other of services) await other.withPlan({}, (planned) => checkPlan(planned, stack.edits));
  if (mastersRunTasks(cluster) && machines.some(isMaster)) print(outageOfMaster(cluster));
  const losesAllMasters = machines.filter(isMaster).length >= cluster.masters.length;
  await carryFolders({
    cluster: project.cluster,
    machines: tags,
    acceptLoss,
    replace: (folders, before) =>
      stack.replace(machines, folders, losesAllMasters ? () => saveRecords(cluster, before) : before),
  });
  const handOver = losesAllMasters ? passSavedRecords : copyRecords;
  const handedOver = machines.some(isMaster) ? await handOver(await project.cluster()) : [];
  await stack.deployTasks(handedOver);
  await recordChange(await project.cluster(), { action: "replace", detail: tags.join(" ") });
  for (const other of services) await applyPreservingMachines(other, {}, { ...ALREADY_CHECKED, handedOver });
}

/** Whether the masters of a cluster are agents too. */
export function mastersRunTasks({ masters, agents }: DeployedCluster): boolean {
  return masters.some((host) => agents.includes(host));
}

function outageOfMaster({ masters }: DeployedCluster): string {
  const down =
    masters.length === 1 ? "all services" : "services that cannot move, such as those with volumes on it,";
  return `${down} will be down until the new machine is ready; it gets the address and the volumes of the old one`;
}

/** Whether a stack may have services on a cluster. An import can give the cluster any name. */
function mayUse({ hasServices, template }: StackRunner, { name }: DeployedCluster): boolean {
  const clusters = clusterSummaries(template).map(([, one]) => one);
  return (
    hasServices && (clusters.length === 0 || clusters.some((one) => one.isImported || one.name === name))
  );
}

function otherStacks({ folder, stack }: DeployedProject): StackRunner[] {
  return stackNames(folder)
    .filter((name) => name !== stack)
    .map((name) => StackRunner.open(folder, name));
}
