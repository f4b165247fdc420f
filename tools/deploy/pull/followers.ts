/** `restartWith` for a pull. Terraform does not know of digests, so it leaves these services alone. */
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { declaredReplicas } from "../../cluster-client/replicas";
import { restartOrder } from "../../cluster-client/restart-order";
import { restartReplicas } from "../../cluster-client/restart-replicas";
import { COMMAND } from "../../terminal/command-name";
import { progress } from "../../terminal/print";

/** The services of a cluster that restart after a pull, in that order. */
export interface Followers {
  readonly cluster: DeployedCluster;
  readonly services: readonly string[];
}

/** The services that restart with pulled ones, and are not pulled themselves. */
export function followersOf(cluster: DeployedCluster, pulled: readonly string[]): Followers {
  const order = pulled.length === 0 ? [] : restartOrder(declaredReplicas(cluster), ...pulled);
  return { cluster, services: order.filter((name) => !pulled.includes(name)) };
}

/** @throws Error if one does not become healthy. A later deploy would not restart the rest, so the command for that is printed. */
export async function restartFollowers({ cluster, services }: Followers): Promise<void> {
  for (const [index, service] of services.entries()) {
    try {
      const all = declaredReplicas(cluster);
      const own = all.filter((one) => one.service === service);
      // The same deploy may have removed it.
      if (own.length > 0 && !(await restartReplicas(cluster, service, own, all)))
        throw new Error(`${service} did not become healthy after its restart`);
    } catch (error) {
      progress(`to restart the rest, run: npx ${COMMAND} restart ${services.slice(index).join(" ")}`);
      throw error;
    }
  }
}
