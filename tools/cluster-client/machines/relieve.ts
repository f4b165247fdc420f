import { shellWord } from "../../terminal/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { launcherScript } from "../launcher-directory";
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

async function runForAgent(cluster: DeployedCluster, host: string, command: string): Promise<void> {
  const [own] = await onEach(cluster, [host], PRIVATE_ADDRESS);
  const script = launcherScript(command, shellWord(own?.stdout.trim() || host));
  for (const master of cluster.masters) {
    const [run] = await onEach(cluster, [master], script);
    if (run?.status === 0) return;
  }
}
