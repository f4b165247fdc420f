import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { findMachine } from "../../../client/cluster/nodes";
import {
  replicaName,
  replicasAmong,
  type ReplicaStatus,
  type TaskStatus,
} from "../../../client/cluster/replicas";
import { fullName } from "../../../client/cluster/service-names";

/**
 * The replicas of a service, or the one that a name like `web-2` or an index chooses.
 *
 * @throws Error that lists the services or the numbers, if there is no such replica
 */
export function chosenReplicas(all: readonly ReplicaStatus[], name: string, index?: number): ReplicaStatus[] {
  const [, stem, digits] = /^(.+)-(\d+)$/.exec(name) ?? [];
  if (stem !== undefined && index === undefined && !fullName(name, all) && fullName(stem, all))
    return chosenReplicas(all, stem, Number(digits));
  const replicas = replicasAmong(all, name);
  const numberOf = (replica: ReplicaStatus) => Number(replicaName(replica).slice(replica.service.length + 1));
  const chosen = replicas.filter((replica) => index === undefined || numberOf(replica) === index);
  if (chosen.length > 0) return chosen;
  throw new Error(`${name} has no replica ${index}; it has: ${replicas.map(numberOf).join(", ")}`);
}

/**
 * The address at which to log in to the agent of a task.
 *
 * @throws Error if it accepts no login
 */
export async function loginHost(
  deployed: DeployedCluster,
  replica: ReplicaStatus,
  task: TaskStatus,
): Promise<string> {
  const host = await findMachine(deployed, task.agent);
  if (host === undefined) {
    throw new Error(
      `${replicaName(replica)} runs on ${machineName(deployed, task.agent)}, which accepts no login or is not in the stack's outputs, like agents that AWS manages`,
    );
  }
  return host;
}
