import { setTimeout as sleep } from "node:timers/promises";
import { LAUNCHER_DIRECTORY, launcherScript } from "../cluster-client/launcher-directory";
import { onMaster } from "../cluster-client/ssh/run";
import { copiesOf, copyName, type CopyStatus } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { onLaunchers } from "../cluster-client/service-control";
import { isWellInTime, resume } from "./start";

/** How long the old task of a copy may take to end, in seconds. Normally it ends within its grace period. */
const END_SEC = 60;

/** Restarts the copies of a service one by one, each when the one before is healthy. The exit code is 1 if one is late. */
export async function restart(cluster: DeployedCluster, service: string): Promise<void> {
  const tasks = copiesOf(cluster, service);
  const copies = [...new Set(tasks.map(copyName))];
  await resume(cluster, service);
  for (const copy of copies) {
    const before = frameworksOf(copiesOf(cluster, service), copy);
    await onLaunchers(cluster, launcherScript("restart-copy", copy));
    await untilEnded(cluster, copy, before);
    if (!isWellInTime(cluster, service)) return;
    process.stdout.write(`${copy} was restarted and is healthy\n`);
  }
  tellOfOthers(cluster, tasks);
}

/** Prints the services that restart because these tasks have started. */
export function tellOfOthers(cluster: DeployedCluster, tasks: readonly CopyStatus[]): void {
  for (const other of restartedAfter(cluster, tasks))
    process.stdout.write(`${other} restarts too, within half a minute\n`);
}

/** Services that restart each time one of these tasks has started, such as `user` after `user-db`: a label of the task names them. */
function restartedAfter(cluster: DeployedCluster, tasks: readonly CopyStatus[]): string[] {
  const label = '"cdktf-mesos:restarts","value":"';
  const files = tasks.map(({ task }) => `${LAUNCHER_DIRECTORY}/tasks/${task}.json`).join(" ");
  const command = `sudo grep --no-filename --only-matching '${label}[^"]*' ${files} || true`;
  const found = onMaster(cluster, command)
    .stdout.split("\n")
    .filter((line) => line.startsWith(label));
  return [...new Set(found.flatMap((line) => line.slice(label.length).split(" ")))];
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
