import type { DeployedCluster } from "../deployed-cluster";
import { Masters } from "./masters";
import { overSsh } from "./over-ssh";
import { overSessions } from "./sessions";

const known = new WeakMap<DeployedCluster, Masters>();

/** The launchers of a cluster. All callers share one session with each master. */
export function mastersOf(cluster: DeployedCluster): Masters {
  const masters = known.get(cluster) ?? new Masters(cluster.masters, overSessions(overSsh(cluster)));
  known.set(cluster, masters);
  return masters;
}
