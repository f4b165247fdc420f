/** Requests that change nothing. */
import type { Claim } from "../../../lib/contracts/claims";
import type { Declaration } from "../declaration-format";
import type { ListedPin } from "../pin-format";
import type { None } from "./messages";
import type { JobState, ReplicaStatus, TaskUsage } from "./status";

/** Any master can answer these. */
export interface ReportRequests {
  ping: { params: None; result: undefined };
  /** The leading master starts tasks, so it knows why one does not start. */
  "is-leading": { params: None; result: boolean };
  /** If no leading master answers, it fails with `no-leader` for `mustAnswer`. Otherwise nothing then seems to run. */
  status: { params: { mustAnswer?: boolean }; result: ReplicaStatus[] };
  /** It reads only the records and the schedules, so a job is also late if the process that starts it is dead. */
  jobs: { params: None; result: JobState[] };
  /** The claims of all stacks, with the names of their tasks. A task may not be installed yet. */
  claims: { params: None; result: (readonly [name: string, claim: Claim])[] };
  /** The services and jobs that this master wants, without secrets. */
  declarations: { params: None; result: Declaration[] };
  /** The services and jobs whose image is a tag. */
  pins: { params: None; result: ListedPin[] };
  /** The services that restart whenever a task of this one has started. */
  dependents: { params: { service: string }; result: string[] };
  /** Parts of an installed definition. The variables are names, without those of secrets. */
  "describe-task": { params: { task: string }; result: { tcpPorts: number[]; variables: string[] } };
  /** The commands of the jobs that back up the volume in a folder, with the values of their secrets. */
  "backup-jobs": { params: { folder: string }; result: BackupCommand[] };
  /** The paths on agents that the services and jobs of all stacks need. `damaged` names those whose paths are not known. */
  "volume-uses": { params: None; result: { uses: VolumeUse[]; damaged: string[] } };
  /** The health check of each service that has not completed: those over HTTP, and with `withCommands` those that run a command. */
  "health-checks": { params: { withCommands?: boolean }; result: (HttpCheck | CommandCheck)[] };
  /** Measures the tasks on all agents for two seconds. `silent` has the addresses of those that do not answer. */
  usage: { params: None; result: { tasks: TaskUsage[]; silent: string[] } };
  images: { params: None; result: KnownImages };
  faults: { params: None; result: MasterFaults };
}

/** A health check over HTTP. Its service has its name in the cluster. */
export interface HttpCheck {
  readonly service: string;
  readonly port: number;
  readonly path?: string;
}

/** A health check that runs a command in the container. */
export interface CommandCheck {
  readonly service: string;
  /** Secret ones are references, which the agent resolves. Without any, the image's `HEALTHCHECK` runs. */
  readonly words: readonly string[];
  readonly timeoutSec: number;
}

/** A master's records of images from folders. Generations are times in UTC, like `20261226120000`. */
export interface KnownImages {
  /** The versions that have served. */
  readonly earlier: readonly { readonly image: string; readonly generation: string }[];
  /** The definitions that are wanted now. After a rollback, `image` is not the declared one. */
  readonly users: readonly {
    readonly name: string;
    readonly isJob: boolean;
    readonly image: string;
    readonly declared: string;
    readonly generation: string;
  }[];
  /** The wanted versions with which another service has failed. */
  readonly failed: readonly string[];
  /** The earlier versions for which the builder made the same image as for a wanted one. */
  readonly same: readonly string[];
  /** The digests of the configurations of all stored images, by their names with registry and tag. */
  readonly digests?: Readonly<Record<string, string>>;
}

/** A path on an agent that a service or a job needs, even while it is stopped. */
export interface VolumeUse {
  readonly name: string;
  readonly path: string;
  /** With `rollback`, it is a mount of a version to which an update may return. A `repository` has the backups of the job. */
  readonly purpose: "mount" | "rollback" | "repository";
}

/** The command of a backup job. */
export interface BackupCommand {
  /** Those of the script `back-up-volume`, after its path. */
  readonly arguments: readonly string[];
  readonly environment: { readonly variables: readonly BackupVariable[] };
  /** Whether the job has an IAM role. */
  readonly hasRole: boolean;
}

/** A variable of that command. The value of a secret is in base64. */
export interface BackupVariable {
  readonly name: string;
  readonly value?: string;
  readonly secret?: { readonly value: { readonly data: string } };
}

/** The faults that a launcher knows of, on its master and on the agents. */
export interface MasterFaults {
  /** The paths of this master's damaged files. */
  readonly damaged: readonly string[];
  /** Only the leading master knows these. */
  readonly behind: readonly Laggard[];
}

/** An agent that does not follow the changes of the cluster. */
export interface Laggard {
  readonly address: string;
  /** The unit that confirms nothing. Absent if the agent lacks the present format. */
  readonly unit?: string;
}
