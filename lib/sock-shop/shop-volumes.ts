import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { IMesosCluster } from "../mesos/workloads/i-mesos-cluster";
import { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import { Launcher } from "../mesos/workloads/deployment/launcher";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { SOCK_SHOP_SERVICES } from "./services";
import { SESSION_DB } from "./sessions";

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
  let missing = SHOP_VOLUMES.filter((name) => enabled.includes(name) && given[name] === undefined);
  // A default folder could tie logins to a second agent, or be lost where the given volume is not.
  if (given["user-db"] !== undefined && missing.includes(SESSION_DB)) {
    missing = missing.filter((name) => name !== SESSION_DB);
    Annotations.of(scope).addWarning(
      `'volumes' has "user-db" but not "${SESSION_DB}", so a restart loses the sessions, and the next order crashes the front end; ` +
        `give "${SESSION_DB}" a volume on the same agent`,
    );
  }
  if (cluster instanceof MesosCluster || cluster instanceof HostCluster)
    return { ...given, ...addShopVolumes(cluster, missing) };
  if (missing.length > 0 && !Launcher.of(cluster).isPlainMesos) {
    Annotations.of(scope).addWarning(
      `'volumes' lacks ${missing.join(", ")}, so a restart deletes their data; ` +
        "add volumes in the stack that creates the cluster, and pass them here with Volume.fromId",
    );
  }
  return given;
}
