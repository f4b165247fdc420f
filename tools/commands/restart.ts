import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { launcherScript } from "../cluster-client/launcher-directory";
import { replicasOf, replicaName, type ReplicaStatus } from "../cluster-client/replicas";
import { becomesHealthy, onLaunchers, resume, printDependents } from "../cluster-client/service-control";
import { CLUSTER_HELP } from "../command-line/help";
import { print } from "../terminal/print";

/** How long the old task of a replica may take to end, in seconds. Normally it ends within its grace period. */
const END_SEC = 60;

export const command: Command = new Command("restart")
  .description(
    "Restart the replicas of a service one by one, each once the previous one is healthy. A stopped service is started.",
  )
  .argument("<service>")
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string) => restart(await cluster(), service));

/** Restarts the replicas of a service one by one, each when the one before is healthy. The exit code is 1 if one is late. */
async function restart(cluster: DeployedCluster, service: string): Promise<void> {
  const tasks = replicasOf(cluster, service);
  const replicas = [...new Set(tasks.map(replicaName))];
  const wasStopped = tasks.every(({ unit, mesos }) => unit === "inactive" && mesos.length === 0);
  await resume(cluster, service);
  for (const replica of replicas) {
    if (!wasStopped) await end(cluster, service, replica);
    if (!becomesHealthy(cluster, service)) return;
    print(`${replica} was restarted and is healthy`);
  }
  printDependents(cluster, tasks);
}

/** Ids of the frameworks that run a replica. A restarted task keeps its id, but its framework is new. */
function frameworksOf(replicas: readonly ReplicaStatus[], replica: string): string[] {
  return replicas
    .filter((one) => replicaName(one) === replica)
    .flatMap(({ mesos }) => mesos.map(({ framework }) => framework));
}

/** Ends the task of a replica, and waits until it is gone. */
async function end(cluster: DeployedCluster, service: string, replica: string): Promise<void> {
  const before = frameworksOf(replicasOf(cluster, service), replica);
  await onLaunchers(cluster, launcherScript("restart-copy", replica));
  const deadline = Date.now() + END_SEC * 1_000;
  for (;;) {
    const left = frameworksOf(replicasOf(cluster, service), replica).filter((one) => before.includes(one));
    if (left.length === 0) return;
    if (Date.now() >= deadline)
      throw new Error(
        `${replica} must end within ${END_SEC} s, but still runs in these frameworks: ${left.join(" ")}`,
      );
    await sleep(500);
  }
}
