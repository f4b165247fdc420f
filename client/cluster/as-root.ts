import { shellWord } from "../../lib/contracts/shell-word";
import type { DeployedCluster } from "./deployed-cluster";
import { machineName } from "./machine-names";
import { onHost } from "./ssh/run";

/**
 * Runs commands on a host as root, and returns the lines of their output. A new host on which root logs in may lack sudo.
 *
 * @throws Error at the first one that fails
 */
export async function asRoot(
  cluster: DeployedCluster,
  host: string,
  commands: readonly string[],
): Promise<string[]> {
  const line = `$([ "$(id -u)" = 0 ] || echo sudo -n) sh -ec ${shellWord(commands.join("; "))}`;
  const { status, stdout, stderr } = await onHost(cluster, host, line);
  if (status !== 0) throw new Error(`${machineName(cluster, host)}: ${stderr || `ended with ${status}`}`);
  return stdout.split("\n").filter(Boolean);
}
