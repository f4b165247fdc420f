/** `status` in the middle of a migration. */
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { onEach } from "../../client/cluster/ssh/run";
import { MIGRATION_FOLDER } from "./facts";
import { HALTED, READY } from "./journal";
import { unfinishedAdvice } from "./old-commands";

/**
 * Asks the masters, because the state shows a migration only once that has set up the machines again.
 *
 * @throws Error with the command that continues it, if a migration has stopped the cluster, and no task can run yet
 */
export async function refuseWhileHalted(cluster: DeployedCluster): Promise<void> {
  if (cluster.migration === undefined) return;
  const runs = await onEach(cluster, cluster.masters, `sudo cat ${MIGRATION_FOLDER}/journal`);
  const entries = runs.flatMap(({ stdout }) => stdout.split("\n"));
  if (entries.includes(HALTED) && !entries.includes(READY))
    throw new Error(unfinishedAdvice(cluster.otherProject));
}
