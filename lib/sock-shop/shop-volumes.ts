import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { invalid } from "../private/value-checks";
import { HostCluster } from "../cluster/hosts/host-cluster";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { TaskRegistry } from "../deployment/task-registry";
import type { IVolume } from "../task/volumes/volume";
import { SESSION_DB, SOCK_SHOP_SERVICES } from "./services";
import type { SockShopServiceOptions } from "./service-options";

/** Names of the services that keep data of customers. Their volumes have the same names. */
export const SHOP_VOLUMES = SOCK_SHOP_SERVICES.filter(({ dataPath }) => dataPath).map(({ name }) => name);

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
 * The volumes of the enabled services: those that are given, and new ones if the cluster is not imported.
 *
 * @throws ValidationError when a volume is given for a service that keeps no data in one, or for two, or when a database lacks one
 */
export function shopVolumes(
  scope: Construct,
  cluster: IMesosCluster,
  enabled: readonly string[],
  given: Readonly<Record<string, IVolume>> = {},
  services: Readonly<Record<string, SockShopServiceOptions>> = {},
): Record<string, IVolume> {
  const unknown = Object.keys(given).find((name) => !SHOP_VOLUMES.includes(name));
  if (unknown !== undefined) {
    const rule = "name databases of Sock Shop";
    throw invalid(scope, "volumes", rule, unknown, `there are ${SHOP_VOLUMES.join(", ")}`);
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
  const missing = SHOP_VOLUMES.filter((name) => enabled.includes(name) && given[name] === undefined);
  const isOwn = cluster instanceof MesosCluster || cluster instanceof HostCluster;
  // A default folder could tie logins to a second agent, or be lost where the given volume is not.
  const added = missing.filter((name) => isOwn && (name !== SESSION_DB || given["user-db"] === undefined));
  const lost = missing.filter((name) => !added.includes(name) && services[name]?.keepImageVolumes !== false);
  if (lost.length > 0 && TaskRegistry.of(cluster).isPlainMesos) {
    throw new ValidationError(
      scope,
      `'cluster' must have volumes, got a plain Mesos, where each restart deletes the data of ${lost.join(", ")}; ` +
        "to accept that, set 'keepImageVolumes' of these entries in 'services' to false",
    );
  }
  if (lost.length > 0) {
    const fix = isOwn ? 'add a volume on the agent of "user-db"' : "pass a Volume for each";
    throw new ValidationError(
      scope,
      `'volumes' must have ${lost.join(", ")}, or each restart deletes their data; ${fix}, or set 'keepImageVolumes' of these services to false`,
    );
  }
  return isOwn ? { ...given, ...addShopVolumes(cluster, added) } : given;
}
