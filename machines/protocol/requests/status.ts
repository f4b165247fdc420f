/** The state of replicas and jobs. `status --json` prints these keys, and scripts of users read them. */
import type { LiveTask } from "../../../lib/contracts/release-format";
import type { Scale } from "../../../lib/contracts/scale-format";
import type { Cause } from "./operations";

/** A definition on a master, and what Mesos runs of the same replica. */
export interface ReplicaStatus {
  /** The id of its task. */
  readonly task: string;
  readonly service: string;
  /** Absent if it has none. */
  readonly application?: string;
  /** The image that it should run; null if its task has none. */
  readonly image: string | null;
  /** The release that has brought the version that it should run. Absent if the master has recorded none. */
  readonly release?: Pick<LiveTask, "time" | "action" | "person" | "commit" | "project">;
  /** `inactive` if it was stopped or has completed, `failed` if Mesos has refused it. */
  readonly unit: "active" | "inactive" | "failed";
  readonly restarts: number;
  /** The last state of the task that the launcher saw; empty before the first. */
  readonly state: string;
  /** The last decision of this master's launcher, for people. */
  readonly decision?: string;
  /** Only present if another master manages the replica. */
  readonly is_standby?: boolean;
  /** Only present if the launcher's process does not run on this master. The values from `restarts` on are then old. */
  readonly launcher_down?: boolean;
  /** Only if it runs nowhere: the last end of its task, or of the task that failed to fill its volumes. */
  readonly last_state?: string | null;
  /** Why it runs nowhere, if the master knows. */
  readonly why?: string;
  /** Only present if it runs nowhere, and no agent has its CPUs, memory or ports free. */
  readonly lacks_room?: boolean;
  /** Only of a replica with `memoryLimitMiB` that runs again: how it has run out of memory within the last hour. */
  readonly out_of_memory?: string;
  /** Only present if its last update was rolled back: the cause. */
  readonly rolled_back?: string;
  /** Only present while the update of its service waits for a canary: the figures so far, for people. */
  readonly canary?: string;
  /** The damaged files that its service needs on this master, if there are any. */
  readonly damaged?: readonly string[];
  /** The stack that it has left, if no other has taken it over. */
  readonly left_by?: string;
  /** Only present if it has exited with 0 and does not start again: the framework of that run. */
  readonly completed?: string;
  /** Only present if it has completed and was also stopped by hand, which `unit` cannot show. */
  readonly stopped?: boolean;
  /** Only present if an operation such as a restore has stopped it. */
  readonly stopped_for?: Cause;
  /** The services and jobs in its `restartWith`, if there are any. */
  readonly restarts_with?: readonly string[];
  /** Absent if it has no routes. */
  readonly routed?: boolean;
  /** Absent unless its service was scaled by hand, or scales by load. One that is scaled to 0 is listed with one stopped replica. */
  readonly scale?: Scale;
  /** Absent if its service is not protected. */
  readonly protection?: "report" | "enforce";
  /** Only of the first replica: the undeclared connections that its service has tried within the last hour, each with its fix. */
  readonly refused?: readonly string[];
  /** Absent if it has none. */
  readonly volumes?: readonly ListedMount[];
  /** Its tasks in Mesos: exactly one when all is in order. */
  readonly mesos: readonly TaskStatus[];
}

/** A task in Mesos. */
export interface TaskStatus {
  readonly task?: string;
  readonly framework: string;
  /** In seconds since 1970. Absent until it has started. */
  readonly started?: number;
  readonly connected?: boolean;
  readonly state: string;
  /** Whether it has the definition that this master wants of the replica. */
  readonly declared?: boolean;
  /** Null if it has no health check, or no result yet. */
  readonly healthy?: boolean | null;
  readonly agent: string;
  /** Whether its agent answers Mesos. */
  readonly reachable?: boolean;
  readonly address?: string | null;
  /** The image that it runs, if it is not as declared. */
  readonly image?: string;
  /** Whether it runs as declared, is healthy if it has a health check, and its agent answers. */
  readonly well?: boolean;
}

/** A volume, and its path in the container. */
export interface ListedMount {
  readonly name: string;
  readonly path: string;
  readonly subPath?: string;
}

/** A job as a master reports it. Times are in seconds since 1970. */
export interface JobState {
  readonly job: string;
  readonly schedule: string | null;
  readonly timeZone: string | null;
  /** When its next run is due; in the past if that run has not started yet. */
  readonly next: number | null;
  /** Whether its last run has failed, and has no try left. */
  readonly failed: boolean;
  /** Whether a run has been due for five minutes. */
  readonly late: boolean;
  /** Why that run does not start, if the master knows. */
  readonly waits: string | null;
  /** End of its last success. */
  readonly succeeded: number | null;
  readonly last: JobRun | null;
  /** The stack that it has left, if no other has taken it over. */
  readonly left_by?: string;
  /** Absent if it is not protected. */
  readonly protection?: "report" | "enforce";
  /** The undeclared connections that it has tried within the last hour, each with its fix. */
  readonly refused?: readonly string[];
  /** Its mounts. Absent if it has none. */
  readonly volumes?: readonly ListedMount[];
}

export interface JobRun {
  readonly task: string;
  readonly state: string;
  readonly began: number | null;
  /** Null while it runs. */
  readonly ended: number | null;
  readonly seconds: number;
  readonly exitCode: number | null;
  readonly message: string | null;
}

/** A task's resource usage, as its agent measures it. The fields have the same names in `status --usage --json`. */
export interface TaskUsage {
  readonly task?: string;
  readonly framework: string;
  /** Null if its agent does not measure it, like `memory_bytes`. */
  readonly cpus: number | null;
  readonly cpus_reserved: number;
  readonly memory_bytes: number | null;
  readonly memory_reserved_bytes: number;
  /** Only if it may grow beyond its reservation. */
  readonly memory_limit_bytes?: number;
}
