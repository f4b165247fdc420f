import type { Scale } from "../../lib/contracts/scale-format";
import { withHealth } from "../migration/old-commands";
import { COMMAND } from "../terminal/command-name";
import { shellWord } from "../terminal/shell-word";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import { serviceName } from "./service-names";
import { onMaster } from "./ssh/run";

/** Status of one replica of a service, as a master reports it. */
export interface ReplicaStatus {
  /** Id of its task. */
  readonly task: string;
  readonly service: string;
  /** Absent if it has none. */
  readonly application?: string;
  /** Image it should run; null if its task has none. */
  readonly image: string | null;
  /** `inactive` if it was stopped or has completed, `failed` if Mesos refuses it. */
  readonly unit: string;
  readonly restarts: number;
  /** Last state of the task that the launcher saw; empty before the first. */
  readonly state: string;
  /** Only present if the launcher does not run on the master that reports. */
  readonly launcher_down?: boolean;
  /** How its task ended last, if it runs nowhere and has run before. */
  readonly last_state?: string | null;
  /** Why it runs nowhere, if the master knows. */
  readonly why?: string;
  /** How it has run out of memory within the last hour, if it has `memoryLimitMiB` and runs again. */
  readonly out_of_memory?: string;
  /** Its volumes, with their paths in the container. Absent if it has none. */
  readonly volumes?: readonly { readonly name: string; readonly path: string; readonly subPath?: string }[];
  /** Only present if it has exited with 0 and does not start again: the framework of that run. */
  readonly completed?: string;
  /** Only present if it has completed, and was also stopped. */
  readonly stopped?: boolean;
  /** The services and jobs in its `restartWith`. Absent if it has none. */
  readonly restarts_with?: readonly string[];
  /** Whether it has routes. Absent if it has none. */
  readonly routed?: boolean;
  /** Absent unless its service was scaled by hand, or scales by load. One that is scaled to 0 is listed with one stopped replica. */
  readonly scale?: Scale;
  /** The stack that it has left, if no other has taken it over. */
  readonly left_by?: string;
  /** Absent if it is not protected. */
  readonly protection?: "report" | "enforce";
  /** The undeclared connections that its service has tried within the last hour, each with its fix. Only the first replica has them. */
  readonly refused?: readonly string[];
  /** Its tasks in Mesos: exactly one when all is in order. */
  readonly mesos: readonly {
    readonly task?: string;
    readonly framework: string;
    /** When it started, in seconds since 1970. Absent until it has. */
    readonly started?: number;
    readonly state: string;
    /** False if it runs another definition than that of the last deploy. */
    readonly declared?: boolean;
    /** The image that it runs, if it is not as declared. */
    readonly image?: string;
    /** Absent if it has no health check. */
    readonly healthy?: boolean | null;
    readonly agent: string;
    /** False if the agent does not answer Mesos. */
    readonly reachable?: boolean;
    /** Whether it runs as declared, is healthy if it has a health check, and its agent answers. */
    readonly well?: boolean;
    readonly address?: string | null;
  }[];
}

/** Status of a task in Mesos. */
export type TaskStatus = ReplicaStatus["mesos"][number];

/** Whether a replica is as declared: it has exactly one task, which is healthy, or is scaled to 0, or has completed and has no routes. */
export function isHealthy(replica: ReplicaStatus): boolean {
  if (replica.scale?.replicas === 0) return replica.mesos.length === 0;
  if (hasCompleted(replica)) return !replica.routed;
  return replica.mesos.length === 1 && replica.mesos.every(({ well }) => well);
}

/** Whether a replica has exited with 0, and does not start again. */
export function hasCompleted({ completed }: ReplicaStatus): boolean {
  return completed !== undefined;
}

/** Whether a replica was stopped on purpose. */
export function isStopped(replica: ReplicaStatus): boolean {
  return hasCompleted(replica) ? replica.stopped === true : replica.unit === "inactive";
}

/** Name of a replica: its task's id without the timestamp of the definition. */
export function replicaName({ task }: ReplicaStatus): string {
  return task.replace(/-\d{14}$/, "");
}

/**
 * Status of all replicas, as a master reports it.
 *
 * @throws Error if no master can be queried, or Mesos does not answer
 */
export function askReplicas(cluster: DeployedCluster): ReplicaStatus[] {
  return replicasBy(cluster, launcherScript("status", "--must-answer"));
}

/**
 * Status of all replicas. It also works while Mesos does not answer, and then has only what the launcher knows.
 *
 * @throws Error if no master can be queried
 */
export function declaredReplicas(cluster: DeployedCluster): ReplicaStatus[] {
  return replicasBy(cluster, launcherScript("status"));
}

function replicasBy(cluster: DeployedCluster, command: string): ReplicaStatus[] {
  const { host, stdout } = onMaster(cluster, command);
  // an empty program succeeds
  if (stdout.trim() === "")
    throw new Error(
      `the launcher on ${host} is damaged, and prints nothing; run cdktf-mesos deploy --repair`,
    );
  const replicas = JSON.parse(stdout) as ReplicaStatus[];
  return cluster.migration === "due" ? withHealth(replicas) : replicas;
}

/**
 * Status of all replicas of a service, as a master reports it.
 *
 * @throws Error that lists the deployed services, when this is none of them
 */
export function replicasOf(cluster: DeployedCluster, service: string): ReplicaStatus[] {
  return replicasAmong(declaredReplicas(cluster), service);
}

/**
 * Picks the replicas of a service from a list, by its full or its short name.
 *
 * @throws Error that lists their services, when this is none of them
 */
export function replicasAmong(all: readonly ReplicaStatus[], service: string): ReplicaStatus[] {
  const name = serviceName(service, all);
  return all.filter((replica) => replica.service === name);
}

/**
 * Picks a running replica, a healthy one if possible, and returns it with its task.
 *
 * @param name the name that the user typed, for the error
 * @throws Error if none runs
 */
export function runningReplica(
  replicas: readonly ReplicaStatus[],
  name: string,
): { replica: ReplicaStatus; task: TaskStatus } {
  const running = replicas
    .flatMap((replica) => replica.mesos.map((task) => ({ replica, task })))
    .filter(({ task }) => task.state === "TASK_RUNNING" && task.reachable !== false);
  const found = running.find(({ task }) => task.well) ?? running[0];
  if (found === undefined && replicas.some(hasCompleted))
    throw new Error(`${name} has completed; to run it again: npx ${COMMAND} restart ${replicas[0]?.service}`);
  if (found === undefined && replicas.some(isStopped))
    throw new Error(`${name} is stopped; to start it: npx ${COMMAND} start ${replicas[0]?.service}`);
  if (found === undefined) throw new Error(`${name} does not run; to see why, run: npx ${COMMAND} status`);
  return found;
}

/** Reads part of a replica's definition with a jq filter. The filter runs on the master, because the definition contains secrets. */
export function readDefinition(cluster: DeployedCluster, { task }: ReplicaStatus, filter: string): unknown {
  const file = `${LAUNCHER_DIRECTORY}/tasks/${shellWord(task)}.json`;
  return JSON.parse(onMaster(cluster, `sudo jq --compact-output ${shellWord(filter)} ${file}`).stdout);
}
