import type { IMesosCluster } from "../mesos-cluster";
import type { DefaultsVersion } from "./defaults-version";
import type { HealthCheck } from "./health-check";
import type { TaskLink } from "./task-link";
import type { TaskRoute } from "./task-route";
import type { TaskSecret } from "./task-secret";
import type { TaskVolume } from "./task-volume";
import type { UpdateStrategy } from "./update-strategy";

/** Properties for `MesosTask`. */
export interface MesosTaskProps {
  /** The cluster that runs the task. */
  readonly cluster: IMesosCluster;
  /**
   * Name of the task, unique on the cluster: at most 63 lower-case letters, digits and hyphens, beginning with a letter.
   *
   * Other tasks reach it as `<taskName>.mesos-executeinstance.weave.local`.
   */
  readonly taskName: string;
  /** Docker image of the task, with a tag or a digest, like `weaveworksdemos/catalogue:0.3.5`. */
  readonly image: string;
  /**
   * Command line for the image's `/bin/sh`. The image's entrypoint and command are ignored.
   *
   * It cannot be combined with `command` or `args`.
   *
   * @default - none
   */
  readonly shellCommand?: string;
  /**
   * Program to run, with its arguments. The image's entrypoint and command are ignored.
   *
   * It cannot be combined with `shellCommand` or `args`.
   *
   * @default - none
   */
  readonly command?: string[];
  /**
   * Arguments for the image's entrypoint, instead of the image's command.
   *
   * They cannot be combined with `shellCommand` or `command`.
   *
   * @default - the image's command
   */
  readonly args?: string[];
  /**
   * User that runs the task, as in Docker: a name or number of the image, and a group after a colon if needed, such as `app`, `1000`
   * or `app:web`.
   *
   * Agents made before version 0.2 run every task as root: renew them first.
   *
   * @default - the image's user; root for a task that an earlier release has started, until its definition changes
   */
  readonly user?: string;
  /**
   * Environment variables of the task.
   *
   * The Terraform configuration contains them, and the state contains Terraform values among them. Put secrets
   * into `secrets`.
   *
   * @default - those of the image
   */
  readonly environment?: Record<string, string>;
  /**
   * Environment variables with secret values, which neither the Terraform configuration nor the state contains.
   *
   * Values from Terraform are uploaded to the masters when a deploy creates, changes or repairs the task; Terraform
   * does not notice a changed value. Values stored in AWS are read each time the task starts. If only a value changes,
   * change `secretsVersion` too.
   *
   * @default - none
   * @see https://mesos.apache.org/documentation/latest/secrets/
   */
  readonly secrets?: Record<string, TaskSecret>;
  /**
   * Version of the secrets, any text. Change it to restart the task with the current secrets. Mesos shows it as a label.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /**
   * CPUs the task may use, from 0.01 to 1024. Mesos adds 0.1 for its executor.
   *
   * @default 0.2
   */
  readonly cpus?: number;
  /**
   * Hard memory limit of the task, in MiB, at least 32. Mesos adds 32 MiB for its executor.
   *
   * @default - 256; 768 since `DefaultsVersion.V2`
   */
  readonly memoryMiB?: number;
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
   * @default - none: only other tasks reach it
   */
  readonly routes?: TaskRoute[];
  /**
   * Time that open requests of `routes` get before their copy is stopped, in seconds, from 0 to 120. New ones go to other copies by then.
   *
   * @default 5
   */
  readonly drainSec?: number;
  /**
   * Volumes of the task, at most 32, whose data outlives it. The task then runs on their agent, in one copy. No other task may use them.
   *
   * @default - none: what the task writes is gone when it ends
   */
  readonly volumes?: TaskVolume[];
  /**
   * Labels that Mesos shows with the task.
   *
   * @default - none
   */
  readonly labels?: Record<string, string>;
  /**
   * Other tasks of the cluster that this one connects to. Synth checks that they exist and listen on the linked ports.
   * With `startAfter`, this task starts only once the other one runs.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Check that shows Mesos whether the task is healthy. The task counts as started once the check has passed, and is
   * killed and restarted when it is unhealthy.
   *
   * @default - that of `routes`; without any, a task is healthy as long as its process runs
   */
  readonly healthCheck?: HealthCheck;
  /**
   * Time between SIGTERM and SIGKILL when the task is stopped, in seconds, from 0 to 3600.
   *
   * @default - 3, Mesos' own default; 10 since `DefaultsVersion.V2`
   */
  readonly killGraceSec?: number;
  /**
   * Version of the defaults for this task. With it, tasks of a live cluster can get a newer version one by one.
   *
   * @default - that of the cluster
   */
  readonly defaultsVersion?: DefaultsVersion;
  /**
   * Number of copies that run, from 1 to 1000. They share the task's name in DNS; their ids in Mesos begin with
   * `<taskName>-1`, `<taskName>-2` and so on.
   *
   * @default 1
   */
  readonly replicas?: number;
  /**
   * Whether the copies run on different agents. There must then be at least as many agents as copies.
   *
   * Agents made before version 0.2 cannot run such a task: renew them first.
   *
   * @default false
   */
  readonly spread?: boolean;
  /**
   * Group of agents that runs the task: a name given to `MesosCluster.addAgentGroup`.
   *
   * @default - any agent
   */
  readonly agentGroup?: string;
  /**
   * Order in which an update starts the new version of a copy and stops the old one. It changes one copy after another.
   *
   * @default - START_FIRST; STOP_FIRST with `volumes`, and with `hostPorts`, because the old version may occupy them on every agent
   */
  readonly updateStrategy?: UpdateStrategy;
  /**
   * Time limit for the start of each copy, in seconds, including the pull of its image. A deploy fails if the copy does
   * not run by then, and an update goes back to the old version.
   *
   * @default 600
   */
  readonly startTimeoutSec?: number;
}
