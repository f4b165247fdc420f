import type { ITerraformDependable } from "cdktf";
import type { IMesosCluster } from "../i-mesos-cluster";
import type { IMesosJob, IMesosTask } from "../i-mesos-task";
import type { LimitOptions } from "./limit-options";
import type { MountOptions } from "./mount-options";
import type { NameOptions } from "./name-options";
import type { ProcessOptions } from "./process-options";
import type { ProtectionOptions } from "./protection-options";
import type { ITaskRole } from "./i-task-role";
import type { TaskLink } from "./task-link";
import type { TaskSecret } from "./task-secret";
import type { TaskVolume } from "./task-volume";

/** Properties that services and jobs share. Mesos runs both as tasks. */
export interface ContainerOptions
  extends ProcessOptions, MountOptions, LimitOptions, NameOptions, ProtectionOptions {
  /** The cluster that runs the task. */
  readonly cluster: IMesosCluster;
  /**
   * Docker image of the task, with a tag or a digest, like `weaveworksdemos/catalogue:0.3.5`; or `TaskImage.fromFolder(…)`.
   *
   * It needs a variant for `linux/amd64`. OCI and Docker images work, with layers in gzip or zstd.
   */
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
   * They are the whole command if the image has no entrypoint, and `[]` runs the entrypoint without arguments.
   * With `plainMesos`, such an image keeps the first word of its command, and `[]` is the same as none.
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
   * @default - the image's user; with `plainMesos`, root
   */
  readonly user?: string;
  /**
   * Environment variables of the task.
   *
   * The Terraform configuration contains them, and the state contains the Terraform values among them.
   * Put secrets into `secrets`.
   *
   * @default - those of the image
   */
  readonly environment?: Record<string, string>;
  /**
   * Environment variables with secret values, which neither the Terraform configuration nor the state contains.
   *
   * A deploy uploads values from Terraform to the masters, and restarts the task if one has changed. Values stored in AWS are
   * read each time the task starts.
   *
   * @default - none
   * @see https://mesos.apache.org/documentation/latest/secrets/
   */
  readonly secrets?: Record<string, TaskSecret>;
  /**
   * Version of the secrets, any text. Change it to restart the task with the current values of secrets that a plan cannot compare:
   * those in AWS, and those of ephemeral resources. Mesos shows it as a label.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /**
   * IAM role of the task, on AWS. AWS SDKs in the task find its credentials by themselves, and renew them without a restart.
   *
   * Another role restarts the task, and other rights of the same role do not. The task must have no `AWS_ACCESS_KEY_ID`.
   *
   * @default - none
   */
  readonly role?: ITaskRole;
  /**
   * CPUs the task may use, from 0.01 to 99.9. Mesos adds 0.1 for its executor.
   *
   * @default 0.2
   */
  readonly cpus?: number;
  /**
   * Memory reserved for the task, in MiB, at least 32. It is also the hard limit, unless `memoryLimitMiB` is higher.
   * Mesos adds 32 MiB for its executor.
   *
   * @default 768
   */
  readonly memoryMiB?: number;
  /**
   * Mounts of volumes, at most 32, whose data outlives the task. It then runs on their agent, in one replica unless the mounts allow more.
   * The tasks and jobs of one stack that mount a volume use it together. One of another stack waits until they have ended.
   *
   * A renamed task waits only until its old self has ended.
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
   * Other tasks of the cluster that this one connects to, like `database.link()`. Synth checks that they exist and listen on the linked ports.
   * A protected task accepts no others, not even its own replicas. With `startAfter`, this task starts only once the other one runs.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Time between the signal that stops the task (see `stopSignal`) and SIGKILL, in seconds, from 0 to 3600.
   *
   * @default 10
   */
  readonly killGraceSec?: number;
  /**
   * Group of agents that runs the task: a name given to `MesosCluster.addAgentGroup` or `addScalingGroup`, or the one that the latter returns.
   *
   * @default - any agent
   */
  readonly agentGroup?: string;
  /**
   * Jobs that run in a deploy, such as a migration, or their names. A deploy starts or updates this task only after they have succeeded.
   *
   * @default - none
   */
  readonly startAfterJobs?: (string | IMesosJob)[];
  /**
   * Tasks that must run, and be healthy, before a deploy starts or updates this one, or their names. It needs no link to them.
   *
   * @default - none
   */
  readonly startAfterTasks?: (string | IMesosTask)[];
  /**
   * Resources, data sources, modules, tasks, jobs and applications that a deploy completes before it starts or updates this task. Neither a
   * change of this list nor of its entries restarts the task.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
  /**
   * Tasks and jobs with which this one restarts, or their names. It must also start after them, as by `startAfterTasks`.
   *
   * A deploy that updates one of them then updates this task, or runs this job. The command `restart` also restarts the tasks that
   * follow a task. A crash restarts no other task: for that, see `restartAfter` of a link.
   *
   * @default - none
   */
  readonly restartWith?: (string | IMesosTask | IMesosJob)[];
  /**
   * Whether the data in its image's `VOLUME` outlives each replica or run, where no other mount has it. `false` declares that data
   * disposable.
   *
   * It is kept below `services/NAME` in the volume `image-volumes`, so the task runs on that volume's agent, and each replica stops
   * before its update. The cluster adds the volume, unless you have added it before the task.
   *
   * @default - true if the image is known to have such a `VOLUME`; the synth stops if it cannot be kept. If only the agent finds one, the
   * task does not start
   */
  readonly keepImageVolumes?: boolean;
  /**
   * Lets a renamed task or job keep the data of its image's `VOLUME`, as in `{ "services/new": "services/old" }`. A deploy that needs an
   * entry stops, and prints it. Nothing is copied, so the entry must stay.
   *
   * @default - the folder is named after the task or job
   */
  readonly dataFolders?: Record<string, string>;
  /**
   * Data of its volumes or its image's `VOLUME` without which it may start, as a refused deploy names it. An entry such as
   * `PostgreSQL 15 in data` states that the volume no longer has data of that version. Remove the entries after the deploy.
   *
   * @default - a deploy stops if it would no longer find that data
   */
  readonly abandonedData?: string[];
}
