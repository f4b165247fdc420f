import type { ContainerOptions } from "./container-options";
import type { HealthCheck } from "./health-check";
import type { PublishedPort } from "./published-port";
import type { TaskAutoscaling } from "./task-autoscaling";
import type { TaskCanary } from "./task-canary";
import type { TaskRoute } from "./task-route";
import type { UpdateStrategy } from "./update-strategy";

/** Properties for `MesosTask`. */
export interface MesosTaskProps extends ContainerOptions {
  /**
   * Name of the task, unique on the cluster: at most 63 lower-case letters, digits and hyphens, beginning with a letter.
   *
   * Other tasks reach it as `<taskName>.mesos-executeinstance.weave.local`, which is the attribute `hostName`.
   */
  readonly taskName: string;
  /**
   * TCP ports the task listens on. Other tasks can link to them, and Mesos publishes them for service discovery.
   *
   * @default - none
   */
  readonly ports?: number[];
  /**
   * TCP ports of the agent itself that the task listens on.
   *
   * The task then uses the agent's network, and tasks with the same port never run on the same agent. The agents must
   * offer the ports: those of `MesosCluster` offer 80 and 31000 to 32000.
   *
   * @default - none: the task uses the Weave network
   */
  readonly hostPorts?: number[];
  /**
   * Host names and paths at which every agent serves the task on ports 80 and 443, at most 100. The cluster needs a `router`.
   *
   * A change restarts the task only if it changes a port or the health check, or adds the first route or removes the last one.
   *
   * If an update is rolled back, the new routes stay.
   *
   * @default - none: only other tasks reach it
   */
  readonly routes?: TaskRoute[];
  /**
   * TCP and UDP ports of the cluster that forward to the task, each for the networks that it names, at most 100. The cluster needs a
   * `router`, and must be created in the same stack.
   *
   * A change restarts the task only if it changes the set of `taskPort`s, or the health check.
   *
   * @default - none
   */
  readonly publishedPorts?: PublishedPort[];
  /**
   * Longest time that open requests of `routes` and connections of `publishedPorts` get before their replica is stopped, in seconds, from 0 to 120. New ones go to other replicas by then.
   *
   * The time begins once the agents have confirmed the change, for which the launcher waits up to 10 seconds. The replica stops as soon
   * as its last client has finished. It may wait the whole time if a confirmation is missing, or if it listens on UDP or has
   * `hostPorts`.
   *
   * @default 5
   */
  readonly drainSec?: number;
  /**
   * Check that shows Mesos whether the task is healthy. The task counts as started once the check has passed, and is
   * killed and restarted when it is unhealthy. The default check of a port kills nothing.
   *
   * @default - that of `routes`, or else a connection to the first TCP port of `publishedPorts`; without any, a task is healthy as long as its process runs
   */
  readonly healthCheck?: HealthCheck;
  /**
   * Whether a replica that exits with 0 by itself has completed, like a container with `restart: on-failure` in Docker. It then counts as
   * started and healthy, and runs again only with a new version, or by the command `restart`. One that fails or is stopped starts again.
   *
   * @default - it starts again
   */
  readonly mayComplete?: boolean;
  /**
   * Number of replicas that run, from 1 to 1000. They share the task's name in DNS; their ids in Mesos begin with
   * `<taskName>-1`, `<taskName>-2` and so on.
   *
   * @default 1
   */
  readonly replicas?: number;
  /**
   * Limits and targets by which the number of replicas follows the load. Use it instead of `replicas`.
   *
   * A deploy keeps the current number, within the limits. A change of this restarts no replica.
   *
   * @default - the number is fixed
   */
  readonly autoscaling?: TaskAutoscaling;
  /**
   * Whether the task's name and `aliases` resolve to one address that never changes, and that forwards TCP and UDP to a healthy replica.
   * `tasks.<hostName>` lists the replicas. Set it to false if clients or the replicas themselves must find all replicas by the task's name.
   *
   * A change does not restart the task. Clients that keep an address must be restarted to get the other one.
   *
   * @default - the cluster's `fixedAddresses`, which is true by default
   */
  readonly fixedAddress?: boolean;
  /**
   * Whether the replicas run on different agents. There must then be at least as many agents as replicas.
   *
   * @default false
   */
  readonly spread?: boolean;
  /**
   * Order in which an update starts the new version of a replica and stops the old one. It changes the first replica alone, and
   * then a tenth of them at a time, rounded up.
   *
   * @default - START_FIRST; STOP_FIRST with `volumes` or a kept `VOLUME`, and with `hostPorts`, because the old version may occupy them on every agent
   */
  readonly updateStrategy?: UpdateStrategy;
  /**
   * Tries each new version on a share of the requests first, and rolls it back if it has more errors than the old one, or is much slower.
   * `{}` takes the defaults. The task needs `routes`, and must be able to run two versions at once. A change does not restart it.
   *
   * @default - an update relies on the health check alone
   */
  readonly canary?: TaskCanary;
  /**
   * Whether a failed update to another image may roll back although that image has changed the data in a volume. Set it only if the old
   * version can work with all that the new one writes.
   *
   * @default false
   */
  readonly rollBackOnChangedData?: boolean;
  /**
   * Time limit for the start of each replica, in seconds, including the pull of its image. A deploy fails if the replica does
   * not run by then, and an update goes back to the old version.
   *
   * @default 600
   */
  readonly startTimeoutSec?: number;
}
