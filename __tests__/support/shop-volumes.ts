import { type IMesosCluster, type IVolume, Volume } from "../../lib";
import { SHOP_VOLUMES } from "../../lib/sock-shop/shop-volumes";

/** The properties `cluster` and `volumes` of a shop on an imported cluster. */
export function shopOn(cluster: IMesosCluster): { cluster: IMesosCluster; volumes: Record<string, IVolume> } {
  const volumes = SHOP_VOLUMES.map((name) => [name, Volume.fromId(cluster, `${name}@agent-1`)] as const);
  return { cluster, volumes: Object.fromEntries(volumes) };
}

/** The `services` of a shop that may lose its data, as on a plain Mesos. */
export const DISPOSABLE = Object.fromEntries(SHOP_VOLUMES.map((name) => [name, { keepImageVolumes: false }]));
