import type { AgentRequests } from "../../../machines/protocol/requests/by-hand";
import type { DeployedCluster } from "../deployed-cluster";
import { mastersOf } from "../launcher";
import { PRIVATE_ADDRESS } from "../nodes";
import { onEach } from "../ssh/run";

/**
 * Starts an agent's tasks elsewhere before it reboots or is replaced. If no master can do that, they move once the agent leaves.
 *
 * @param host its address for SSH, which need not be the one in Mesos
 */
export function relieve(cluster: DeployedCluster, host: string): Promise<void> {
  return runForAgent(cluster, host, "relieve-agent");
}

/** After `relieve`, lets the tasks that have stayed on the agent get requests again. */
export function reuse(cluster: DeployedCluster, host: string): Promise<void> {
  return runForAgent(cluster, host, "reuse-agent");
}

async function runForAgent(
  cluster: DeployedCluster,
  host: string,
  request: keyof AgentRequests,
): Promise<void> {
  const [own] = await onEach(cluster, [host], PRIVATE_ADDRESS);
  const address = own?.stdout.trim() || host;
  for (const master of cluster.masters)
    if ((await mastersOf(cluster).responseOf(master, request, { address })).error === undefined) return;
}
