import { onEach } from "./ssh/run";
import { SSH_COULD_NOT_CONNECT } from "./ssh/ssh-args";
import type { DeployedCluster } from "./deployed-cluster";

/**
 * Runs a script of the launcher on every master, because each master manages the services on its own.
 *
 * @returns the masters that could not be reached
 * @throws Error when no master could be reached, or the script failed on one
 */
export async function onLaunchers(cluster: DeployedCluster, command: string): Promise<string[]> {
  const runs = await onEach(cluster, cluster.masters, command);
  const reached = runs.filter(({ status }) => status !== SSH_COULD_NOT_CONNECT);
  const failed = reached.length > 0 ? reached.filter(({ status }) => status !== 0) : runs;
  if (failed.length > 0) throw new Error(failed.map(({ host, stderr }) => `${host}: ${stderr}`).join("; "));
  return runs.filter((run) => !reached.includes(run)).map(({ host }) => host);
}
