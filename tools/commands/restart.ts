import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import { launcherScript } from "../cluster-client/launcher-directory";
import { copiesOf, copyName, type CopyStatus } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { isWellInTime, onLaunchers, resume, tellOfOthers } from "../cluster-client/service-control";
import { CLUSTER_HELP } from "../command-line/help";
import { print } from "../terminal/print";

/** How long the old task of a copy may take to end, in seconds. Normally it ends within its grace period. */
const END_SEC = 60;

export const command: Command = new Command("restart")
  .description("Restart the copies of a service one by one, each once the previous one is healthy.")
  .argument("<service>")
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string) => restart(await cluster(), service));

/** Restarts the copies of a service one by one, each when the one before is healthy. The exit code is 1 if one is late. */
async function restart(cluster: DeployedCluster, service: string): Promise<void> {
  const tasks = copiesOf(cluster, service);
  const copies = [...new Set(tasks.map(copyName))];
  await resume(cluster, service);
  for (const copy of copies) {
    const before = frameworksOf(copiesOf(cluster, service), copy);
    await onLaunchers(cluster, launcherScript("restart-copy", copy));
    await untilEnded(cluster, copy, before);
    if (!isWellInTime(cluster, service)) return;
    print(`${copy} was restarted and is healthy`);
  }
  tellOfOthers(cluster, tasks);
}

/** Ids of the frameworks that run a copy. A restarted task keeps its id, but its framework is new. */
function frameworksOf(copies: readonly CopyStatus[], copy: string): string[] {
  return copies
    .filter((one) => copyName(one) === copy)
    .flatMap(({ mesos }) => mesos.map(({ framework }) => framework));
}

async function untilEnded(cluster: DeployedCluster, copy: string, before: readonly string[]): Promise<void> {
  const service = copy.replace(/-\d+$/, "");
  const deadline = Date.now() + END_SEC * 1_000;
  for (;;) {
    const left = frameworksOf(copiesOf(cluster, service), copy).filter((one) => before.includes(one));
    if (left.length === 0) return;
    if (Date.now() >= deadline)
      throw new Error(
        `${copy} must end within ${END_SEC} s, but still runs in these frameworks: ${left.join(" ")}`,
      );
    await sleep(500);
  }
}
