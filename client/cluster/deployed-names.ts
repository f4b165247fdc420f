import type { DeployedCluster } from "./deployed-cluster";
import { jobNames } from "./jobs";
import { declaredReplicas } from "./replicas";
import { expandedName } from "./service-names";

/**
 * The full names of these services and jobs, and of the services of these applications. It asks the cluster only if there are any.
 *
 * @throws Error if one is unknown or ambiguous
 */
export async function deployedNames(cluster: DeployedCluster, typed: readonly string[]): Promise<string[]> {
  if (typed.length === 0) return [];
  const [replicas, jobs] = [await declaredReplicas(cluster), await jobNames(cluster)];
  return typed.flatMap((name) => expandedName(name, replicas, jobs));
}
