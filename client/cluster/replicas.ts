import { stoppedRemark } from "../../machines/protocol/requests/operations";
import type { ReplicaStatus, TaskStatus } from "../../machines/protocol/requests/status";
import { COMMAND } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { isInScope } from "./environment-scope";
import { requestAny } from "./launcher";
import { serviceName } from "./service-names";

export type { ReplicaStatus, TaskStatus };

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
export async function queryReplicas(cluster: DeployedCluster): Promise<ReplicaStatus[]> {
  return inScope(cluster, await queryAllReplicas(cluster));
}

/** The same for all environments on the cluster. */
export function queryAllReplicas(cluster: DeployedCluster): Promise<ReplicaStatus[]> {
  return requestAny(cluster, "status", { mustAnswer: true });
}

/** The replicas of the command's environment. */
export function inScope(cluster: DeployedCluster, all: readonly ReplicaStatus[]): ReplicaStatus[] {
  return all.filter(({ service }) => isInScope(cluster, service));
}

/**
 * Status of all replicas. It also works while Mesos does not answer, and then has only what the launcher knows.
 *
 * @throws Error if no master can be queried
 */
export async function declaredReplicas(cluster: DeployedCluster): Promise<ReplicaStatus[]> {
  return inScope(cluster, await requestAny(cluster, "status", {}));
}

/**
 * Status of all replicas of a service, as a master reports it.
 *
 * @throws Error that lists the deployed services, when this is none of them
 */
export async function replicasOf(cluster: DeployedCluster, service: string): Promise<ReplicaStatus[]> {
  return replicasAmong(await declaredReplicas(cluster), service);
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
  const cause = replicas[0]?.stopped_for;
  if (found === undefined && cause) throw new Error(stoppedRemark(name, cause));
  if (found === undefined && replicas.some(isStopped))
    throw new Error(`${name} is stopped; to start it: npx ${COMMAND} start ${replicas[0]?.service}`);
  if (found === undefined) throw new Error(`${name} does not run; to see why, run: npx ${COMMAND} status`);
  return found;
}
