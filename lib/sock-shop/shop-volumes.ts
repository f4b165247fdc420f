import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { IMesosCluster } from "../mesos/workloads/i-mesos-cluster";
import { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import { DefaultsVersion } from "../mesos/workloads/task-properties/defaults-version";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { SOCK_SHOP_SERVICES } from "./services";

/** Names of the services that keep data of customers. Their volumes have the same names. */
export const SHOP_VOLUMES = SOCK_SHOP_SERVICES.filter(({ dataPath }) => dataPath).map(({ name }) => name);

/** The first version of the defaults in which they have volumes. */
export const SHOP_VOLUMES_VERSION = DefaultsVersion.V3;

/**
 * Adds volumes for databases of the shop: folders on one agent, which cost nothing, and go with a destroy.
 *
 * @param host the host of your own that holds them; by default the first agent does
 */
export function addShopVolumes(
  cluster: MesosCluster | HostCluster,
  names: readonly string[] = SHOP_VOLUMES,
  host?: string,
): Record<string, IVolume> {
  const props = { deleteOnRemoval: true, ...(host !== undefined && { host }) };
  return Object.fromEntries(names.map((name) => [name, cluster.addVolume(name, props)]));
}

/**
 * The volumes of the enabled services: those that are given, and new ones if the cluster's defaults have them.
 *
 * @throws ValidationError when a volume is given for a service that keeps no data in one, or for two
 */
export function shopVolumes(
  scope: Construct,
  cluster: IMesosCluster,
  enabled: readonly string[],
  given: Readonly<Record<string, IVolume>> = {},
): Record<string, IVolume> {
  const unknown = Object.keys(given).find((name) => !SHOP_VOLUMES.includes(name));
  if (unknown !== undefined) {
    throw new ValidationError(
      scope,
      `'volumes' must name databases of Sock Shop, got ${JSON.stringify(unknown)}; there are ${SHOP_VOLUMES.join(", ")}`,
    );
  }
  const twice = Object.values(given).find(
    (volume, index, all) => volume !== undefined && all.indexOf(volume) < index,
  );
  if (twice !== undefined) {
    throw new ValidationError(
      scope,
      `'volumes' must differ for each database, got ${JSON.stringify(twice.volumeName)} twice; add another volume`,
    );
  }
  const holdsVolumes = cluster instanceof MesosCluster || cluster instanceof HostCluster;
  if (!holdsVolumes || cluster._launcher.defaultsVersion < SHOP_VOLUMES_VERSION) return given;
  const missing = SHOP_VOLUMES.filter((name) => enabled.includes(name) && given[name] === undefined);
  return { ...given, ...addShopVolumes(cluster, missing) };
}
