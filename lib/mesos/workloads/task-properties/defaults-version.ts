import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../../../errors";

/**
 * Version of the defaults of tasks. A changed default restarts running tasks, so a version keeps its defaults in all releases, and each
 * cluster names the version it uses.
 */
export enum DefaultsVersion {
  /** Defaults of release 0.1.0: 256 for `memoryMiB`, and 3 for `killGraceSec`. */
  V1 = 1,
  /** 768 for `memoryMiB`, with which MySQL 8 runs, and 10 for `killGraceSec`, as in Docker. */
  V2 = 2,
  /** As `V2`, and the databases of `SockShop` keep their data in volumes. */
  V3 = 3,
  /** As `V3`, and `SockShop` has a route instead of its edge router, so its cluster needs `router`. */
  V4 = 4,
  /** As `V4`, and the machines of a `MesosCluster` reboot for updates at night: see `rebootHours`. */
  V5 = 5,
  /** As `V5`, a `MesosCluster` refuses to be the second of its name (see `allowSameName`), and the monitoring page names machines. */
  V6 = 6,
  /**
   * As `V6`, and tasks follow Docker: `args` replace the image's whole command, only the main process gets the image's `STOPSIGNAL`, and
   * `HealthCheck.command` runs with the task's user and variables. Agents of earlier releases must be renewed first.
   */
  V7 = 7,
  /** As `V7`, and tasks have `Protection.ENFORCE`: they accept only declared connections. The step from `V7` restarts no task. */
  V8 = 8,
  /** As `V8`, and each service has a fixed address: see `fixedAddresses`. Agents of earlier releases must be renewed first. */
  V9 = 9,
  /**
   * As `V9`, and a `ComposeApplication` decides nothing by names: it keeps all that its tasks may write to, treats every variable as a
   * secret, and follows `restart` and the labels for proxies. Only its services restart. Agents of earlier releases must be renewed first.
   */
  V10 = 10,
  /**
   * As `V10`, and a `ComposeApplication` is updated as a whole: if one service fails, the others roll back with it. Its builds leave out
   * its Compose files, and its uploads keep the modes 640 and 750. Replicas may move to make room for a service with volumes.
   * The services of a Compose file restart in containers like Docker's, for which agents of earlier releases must be renewed first.
   * Compose services start, restart and update as in Docker, and the check that a route or a published port adds kills nothing.
   * `session-db` of `SockShop` restarts with a volume, and the front end starts after it.
   */
  V11 = 11,
}

/** The version for new clusters. */
export const NEWEST_DEFAULTS = DefaultsVersion.V11;

/** @throws ValidationError when this release does not know the version */
export function validateDefaultsVersion(scope: IConstruct, version: DefaultsVersion): void {
  if (!Token.isUnresolved(version) && typeof version === "number" && version in DefaultsVersion) return;
  const got = Token.isUnresolved(version) ? "a token" : JSON.stringify(version);
  throw new ValidationError(
    scope,
    `'defaultsVersion' must be a version of this release, from 1 to ${NEWEST_DEFAULTS}, got ${got}; ` +
      "for a newer one, update cdktf-mesos",
  );
}
