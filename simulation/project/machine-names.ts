import { outputsInStateFiles } from "../../client/cluster/locate-cluster";
import { type ClusterMachines, hostAmong, machineName, machinesIn } from "../../client/cluster/machine-names";
import { ownOutputs } from "../../client/cluster/outputs/cluster-outputs";
import type { MachineSummary } from "../aws/account/loopback-cloud";

/**
 * The name by which the commands know a simulated machine, and its cluster. If no output lists it, it keeps its tag or id.
 *
 * @param project the folder with the states
 */
export function nameInCluster(
  project: string,
  { id, name, addresses }: MachineSummary,
): { readonly name: string; readonly cluster?: ClusterMachines } {
  for (const output of [...outputsInStateFiles(project).values()].flatMap(ownOutputs)) {
    const machines = [...output.masters, ...output.agents];
    const found = machines.find(
      (one) => one.instance_id === id || [name, ...addresses].includes(one.name ?? one.host),
    );
    const cluster = machinesIn(output);
    if (found) return { name: machineName(cluster, hostAmong(machines, found)), cluster };
  }
  return { name };
}
