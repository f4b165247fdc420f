import type { ReplicaNumbers, ScaleCheck } from "../../../machines/protocol/requests/by-hand";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { mastersOf } from "../../../client/cluster/launcher";

/** Volumes, host ports or the agents' capacity forbid a number of replicas. */
export class CannotScale extends Error {}

/**
 * Asks all masters whether services can be scaled. It changes nothing.
 *
 * @throws CannotScale with the reasons
 */
export async function checkScale(cluster: DeployedCluster, numbers: ReplicaNumbers): Promise<ScaleCheck> {
  const { results } = await mastersOf(cluster).all("check-scale", { numbers });
  const blockers = new Set(results.flatMap((check) => check.obstacles));
  if (blockers.size > 0) throw new CannotScale([...blockers, "Nothing was changed."].join("\n"));
  return results.reduce((latest, check) => (check.time > latest.time ? check : latest));
}
