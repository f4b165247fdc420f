/**
 * The facts of an old cluster. The migration stores them on the masters, because the cluster no longer shows them once it has
 * stopped. They have no secrets.
 */
import type { TaskInfo } from "../../lib/contracts/definition-format";
import type { Pin } from "../../machines/protocol/pin-format";
import type { Policy } from "../../lib/contracts/policy-format";
import type { StoredState } from "../../client/cluster/stored-state";
import type { ProgramStack } from "./program";

/** The tasks and containers of a cluster. */
export interface Facts {
  /** The launcher's folder on the masters. */
  readonly root: string;
  readonly tasks: readonly StoredTask[];
  readonly containers: readonly Container[];
  /** The ids of containers on our agents whose definition no master has. */
  readonly strays: readonly string[];
  /** Whether Mesos has listed its tasks. Only that shows those on agents without a login. */
  readonly isComplete: boolean;
  /** The connections between tasks that were open, or had just been closed. */
  readonly connections: readonly Connection[];
  /** Those from tasks to ports of the cluster's machines. */
  readonly machinePorts: readonly Omit<Connection, "to">[];
  readonly agents: readonly Agent[];
  /** Whether Mesos uses TLS. */
  readonly hasTls: boolean;
  /** The hosts whose Mesos cannot use it. */
  readonly builtWithoutTls: readonly string[];
}

/** A service or a job that the masters have. */
export interface StoredTask {
  readonly name: string;
  readonly isJob: boolean;
  /** That of its first replica. The value of each secret is replaced by its SHA-256. */
  readonly definition: Partial<TaskInfo>;
  /** The tasks whose host names are in its command, variables or secrets. */
  readonly mentions: readonly string[];
  readonly policy: Policy;
  readonly hasFixedAddress: boolean;
  readonly pin?: Pin;
  /** Whether it was stopped by hand. */
  readonly isStopped?: boolean;
  /** Its number of replicas, if it was scaled by hand. */
  readonly scale?: number;
  /** The runs that have exited with 0, by the number of their replica. A job has its last success as replica 1. */
  readonly completions: Readonly<Record<number, Completion>>;
}

/** The ids of a task that has exited with 0, and of its framework and its agent. */
export interface Completion {
  readonly task: string;
  readonly framework: string;
  readonly agent: string;
}

/** A running task. */
export interface Container {
  /** Like `db-1-20261224020000`. */
  readonly id: string;
  /** Its service or job. */
  readonly name: string;
  readonly replica: number;
  /** The host of its agent; absent if we have no login there, as in a group that AWS scales. */
  readonly host?: string;
  /** The paths of its image's `VOLUME`, if its agent shows the image's configuration. */
  readonly volumes?: readonly string[];
  /** The KiB in each folder that the migration copies out of it, by the folder's path. */
  readonly folders: Readonly<Record<string, number>>;
}

/** A TCP connection from one service or job to another. */
export interface Connection {
  readonly from: string;
  readonly to: string;
  readonly port: number;
}

/** An agent on which we have a login. */
export interface Agent {
  readonly host: string;
  /** The memory that it offers to tasks. */
  readonly memoryMiB?: number;
  /** The free space for copies on its disk. */
  readonly freeKiB?: number;
  /** Whether the images that it has pulled lack settings that tasks need now. */
  readonly hasOldImages: boolean;
}

/** The folder on masters and agents in which the migration stores its journal and its copies. */
export const MIGRATION_FOLDER = "/var/lib/cdktf-mesos/migration";

/** The name of the file in that folder with a copy of a container's folder. */
export function archiveName({ id }: Pick<Container, "id">, path: string): string {
  return `${id}${encodeURIComponent(path)}.tar`;
}

/** The path of that file on its agent. */
export function archivePath({ container, path }: { container: Container; path: string }): string {
  return `${MIGRATION_FOLDER}/${archiveName(container, path)}`;
}

/**
 * The part that is renewed besides the tasks: the `machines` of a cluster that the program creates, the `launcher` on a Mesos that we did not set up,
 * or `nothing` if another stack has migrated the cluster.
 */
export type Renewal = "machines" | "launcher" | "nothing";

/** A stack in an earlier format. */
export interface OldStack extends ProgramStack {
  readonly state: StoredState;
}

/** An old cluster, with the stacks that create or use it. */
export interface OldCluster {
  readonly name: string;
  readonly renewal: Renewal;
  readonly facts: Facts;
  readonly stacks: readonly OldStack[];
  /** Empty until the migration has begun. */
  readonly journal: readonly string[];
  /** The tasks that the new launcher has by now, also those of other projects. */
  readonly migrated: readonly StoredTask[];
  /** The hosts of the agents that it has now, if these stacks know all. */
  readonly agents?: readonly string[];
}
