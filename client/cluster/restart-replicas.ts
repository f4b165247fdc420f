import { setTimeout as sleep } from "node:timers/promises";
import { print, progress } from "../terminal/print";
import type { DeployedCluster } from "./deployed-cluster";
import { mastersOf } from "./launcher";
import { declaredReplicas, hasCompleted, replicasOf, replicaName, type ReplicaStatus } from "./replicas";
import { becomesHealthy, startService } from "./service-control";

/** How long the old task of a replica may take to end, in seconds. Normally it ends within its grace period. */
const END_SEC = 60;
const POLL_MS = 200;

/**
 * Restarts replicas one by one, each when the one before is healthy. Those that were stopped, or have failed for good, only start.
 *
 * @param latest the last status of all services
 * @returns that status afterwards; undefined if a replica is late
 */
export async function restartReplicas(
  cluster: DeployedCluster,
  service: string,
  tasks: readonly ReplicaStatus[],
  latest: readonly ReplicaStatus[],
): Promise<readonly ReplicaStatus[] | undefined> {
  const wasStopped = tasks.every((one) => one.unit === "inactive" && one.mesos.length === 0);
  await startService(cluster, service, true);
  for (const replica of new Set(tasks.map(replicaName))) {
    const own = tasks.filter((one) => replicaName(one) === replica);
    // It has just started. To end it now would run a one-off task twice.
    const hadFailed = own.every((one) => one.unit === "failed" && one.mesos.length === 0);
    const isComplete = (all: readonly ReplicaStatus[]) =>
      all.some((one) => replicaName(one) === replica && hasCompleted(one));
    if (!(wasStopped || hadFailed) || isComplete(tasks))
      await end(cluster, service, replica, frameworksOf(latest, replica));
    if (!(await becomesHealthy(cluster, service))) return undefined;
    latest = await declaredReplicas(cluster);
    print(`${replica} was restarted and ${isComplete(latest) ? "has completed" : "is healthy"}`);
  }
  return latest;
}

/** Ids of the frameworks that run a replica, or have completed it. A restarted task keeps its id, but its framework is new. */
function frameworksOf(replicas: readonly ReplicaStatus[], replica: string): string[] {
  return replicas
    .filter((one) => replicaName(one) === replica)
    .flatMap(({ mesos, completed }) => completed ?? mesos.map(({ framework }) => framework));
}

/** Ends the task of a replica, and waits until the frameworks that ran it are gone. */
async function end(
  cluster: DeployedCluster,
  service: string,
  replica: string,
  before: readonly string[],
): Promise<void> {
  progress(`  ${replica}: stopping`);
  await mastersOf(cluster).all("restart-replica", { replica });
  const deadline = Date.now() + END_SEC * 1_000;
  for (;;) {
    const left = frameworksOf(await replicasOf(cluster, service), replica).filter((one) =>
      before.includes(one),
    );
    if (left.length === 0) return;
    if (Date.now() >= deadline)
      throw new Error(
        `${replica} must end within ${END_SEC} s, but still runs in these frameworks: ${left.join(" ")}`,
      );
    await sleep(POLL_MS);
  }
}
