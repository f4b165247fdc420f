import type { HealthCheck } from "../../task/properties/health-check";
import type { LimitOptions } from "../../task/properties/limit-options";
import type { MountOptions } from "../../task/properties/mount-options";
import type { ProcessOptions } from "../../task/properties/process-options";
import type { ClusterAccess, Protection } from "../../task/properties/protection-options";
import type { PublishedPort } from "../../task/properties/published-port";
import type { TaskAutoscaling } from "../../task/properties/task-autoscaling";
import type { TaskCanary } from "../../task/properties/task-canary";
import type { ITaskRole } from "../../task/properties/i-task-role";
import type { TaskLink } from "../../task/properties/task-link";
import type { TaskRoute } from "../../task/properties/task-route";
import type { TaskSecret } from "../../task/properties/task-secret";
import type { TaskVolume } from "../../task/properties/task-volume";
import type { UpdateStrategy } from "../../task/properties/update-strategy";

/** How a mount of a Compose file is provided. */
export enum ComposeMount {
  /**
   * A folder in the application's volume. It starts with the image's files, not with those on your computer, even if the
   * volume is `external`.
   */
  VOLUME = "volume",
  /** A read-only copy of the file or folder on your computer. */
  FILES = "files",
  /** Nothing is mounted. */
  NONE = "none",
  /**
   * A folder or file in the application's volume, to which deploys upload the files on your computer. It gives your consent for more than
   * 100 MiB, or for a path outside the application, like `~/photos`.
   */
  UPLOAD = "upload",
}

/**
 * Additions to a service of a Compose file. Properties that `MesosTask` or `MesosJob` has mean the same here, and replace what the file
 * says. `environment`, `secrets`, `files` and `ulimits` replace only the entries that they name.
 */
export interface ComposeServiceOptions extends ProcessOptions, MountOptions, LimitOptions {
  /**
   * Whether the service is left out. Others no longer wait for it.
   *
   * @default false
   */
  readonly skip?: boolean;
  /**
   * Keys of the service that are left out, like `privileged` or `deploy.placement`. They are then neither refused nor reported.
   * `networks.internal` and `networks.driver_opts` stand for those keys of its networks.
   *
   * @default - none
   */
  readonly ignoreKeys?: string[];
  /**
   * Whether it runs to its end in a deploy, instead of all the time.
   *
   * @default - true if it has a `schedule`, or if another service waits for its end
   */
  readonly job?: boolean;
  /**
   * How its mounts are provided, by their paths in the container.
   *
   * @default - kept in the volume if a task may write there; `cdktf-mesos compose` prints the result
   */
  readonly mounts?: Record<string, ComposeMount>;
  /**
   * Names of variables that are no secrets, so that Terraform's configuration and plans may have their values: those in `environment`, or
   * those that the file uses, like `LEVEL` in `LOG: ${LEVEL}`. All other variables are secrets.
   *
   * @default - none
   */
  readonly plainVariables?: string[];
  /**
   * Whether a task that fails the file's `healthcheck` is restarted.
   *
   * @default false
   */
  readonly restartWhenUnhealthy?: boolean;
  /**
   * Whether its replicas may write to the same volume at once.
   *
   * @default - true if the file itself asks for several replicas
   */
  readonly allowConcurrentWriters?: boolean;
  /**
   * Whether each `VOLUME` of its image that the file does not mount is kept in the application's volume, with a folder for each replica.
   * The service then runs on that volume's agent, and each replica stops before its update. `true` is refused with `START_FIRST` or
   * `spread`. `false` declares the data disposable, and deletes none that was kept.
   *
   * @default - true unless the image is known to have no such `VOLUME`; the synth stops if a known one cannot be kept, and the deploy fails if only the agent finds it
   */
  readonly keepImageVolumes?: boolean;
  /**
   * Image, instead of `image` and `build`.
   *
   * @default - as in the file
   */
  readonly image?: string;
  /**
   * Program with its arguments, instead of `entrypoint` and `command`.
   *
   * @default - as in the file
   */
  readonly command?: string[];
  /**
   * Arguments, instead of the file's `command`.
   *
   * @default - as in the file
   */
  readonly args?: string[];
  /**
   * User of the task.
   *
   * @default - as in the file
   */
  readonly user?: string;
  /**
   * More variables, which are no secrets.
   *
   * @default - none
   */
  readonly environment?: Record<string, string>;
  /**
   * More secret variables.
   *
   * @default - none
   */
  readonly secrets?: Record<string, TaskSecret>;
  /**
   * Version of the secrets. If it is set, only a change of it restarts the task with new secrets. So does
   * a new value that is written in the Compose file itself.
   *
   * @default - 20 bits of a slow hash of the secrets from the file, so that a new value updates the task
   */
  readonly secretsVersion?: string;
  /**
   * IAM role of the service, on AWS. If the file gives it an access key, set those variables to `""` in `environment`.
   *
   * @default - none
   */
  readonly role?: ITaskRole;
  /**
   * CPUs that are reserved for it. It may use more while they are idle.
   *
   * @default - as in the file; else 0.01, or 0.1 with `autoscaling`
   */
  readonly cpus?: number;
  /**
   * Memory that is reserved for it, in MiB.
   *
   * @default - as in the file; else 32
   */
  readonly memoryMiB?: number;
  /**
   * Volumes of your own. One replaces the file's mount at its path.
   *
   * @default - none
   */
  readonly volumes?: TaskVolume[];
  /**
   * Links to tasks outside the application.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Whether connections that nothing declares are dropped.
   *
   * @default - that of the application
   */
  readonly protection?: Protection;
  /**
   * Ports of the cluster's machines that it may reach, such as those of the routes.
   *
   * @default - only DNS
   */
  readonly clusterAccess?: ClusterAccess[];
  /**
   * Group of agents that runs it. It replaces `deploy.placement.constraints`.
   *
   * @default - any agent
   */
  readonly agentGroup?: string;
  /**
   * Time limit for its start, in seconds.
   *
   * @default - 600, or longer if its `healthcheck` allows that
   */
  readonly startTimeoutSec?: number;
  /**
   * Host names and paths at which the cluster serves it. They replace all routes from its labels, including their logins.
   *
   * @default - those from its labels for Traefik, or from its `VIRTUAL_HOST`
   */
  readonly routes?: TaskRoute[];
  /**
   * TCP and UDP ports of the cluster that lead to it. They replace its `ports` in the file, so `[]` closes those.
   *
   * @default - its `ports`, if the application has `portCidrs`
   */
  readonly publishedPorts?: PublishedPort[];
  /**
   * Check instead of the file's `healthcheck`.
   *
   * @default - as in the file
   */
  readonly healthCheck?: HealthCheck;
  /**
   * Number of replicas.
   *
   * @default - as in the file, or 1
   */
  readonly replicas?: number;
  /**
   * Limits and targets by which the number of replicas follows the load, instead of the number in the file.
   *
   * @default - the number is fixed
   */
  readonly autoscaling?: TaskAutoscaling;
  /**
   * Whether its names resolve to one address that never changes, and not to those of its replicas.
   *
   * @default - false with `deploy.endpoint_mode: dnsrr`, and else as for `MesosTask`
   */
  readonly fixedAddress?: boolean;
  /**
   * Whether the replicas run on different agents.
   *
   * @default - true for several replicas with `deploy.placement.max_replicas_per_node: 1`
   */
  readonly spread?: boolean;
  /**
   * Order in which an update starts the new version and stops the old one.
   *
   * @default - as in the file; else STOP_FIRST without `routes`, and as for `MesosTask` with them
   */
  readonly updateStrategy?: UpdateStrategy;
  /**
   * Tries each new version on a share of the requests first. If it fails there, the application rolls back. `{}` takes the defaults.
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
   * When it runs, as for `MesosJob`. It makes the service a job.
   *
   * @default - none
   */
  readonly schedule?: string;
  /**
   * Time zone of the schedule.
   *
   * @default - none; a schedule needs one
   */
  readonly timeZone?: string;
  /**
   * Time limit for each run of a job, in seconds.
   *
   * @default 3600
   */
  readonly timeLimitSec?: number;
}
