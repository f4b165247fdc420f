import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { FILES_VARIABLE } from "../../lib/contracts/definition-format";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { launcherScript } from "../cluster-client/launcher-directory";
import {
  declaredReplicas,
  hasCompleted,
  isStopped,
  replicasAmong,
  replicasOf,
  replicaName,
  type ReplicaStatus,
} from "../cluster-client/replicas";
import { restartOrder } from "../cluster-client/restart-order";
import { becomesHealthy, onLaunchers, resume, printDependents } from "../cluster-client/service-control";
import { membersOf, serviceName, serviceNames } from "../cluster-client/service-names";
import { clusterHelp } from "../command-line/help";
import type { Declarations } from "../deploy/summary/declarations";
import { declarationsOn } from "../deploy/summary/masters";
import { labelOf } from "../deploy/summary/settings";
import { COMMAND } from "../terminal/command-name";
import { print, progress, warn } from "../terminal/print";

/** How long the old task of a replica may take to end, in seconds. Normally it ends within its grace period. */
const END_SEC = 60;
const POLL_MS = 200;

export const command: Command = new Command("restart")
  .description(
    "Restart services, one replica at a time, each once the one before is healthy. " +
      "A stopped or completed service starts if you name it. The services that restart with one follow it. " +
      "Edits of files and variables need a deploy.",
  )
  .argument("[service...]", "or applications (default: all, except those that are stopped or have completed)")
  .option("--no-deps", "leave out the services that restart with them")
  .addHelpText(
    "after",
    clusterHelp("all are healthy again", "a replica did not become healthy, so the rest were not restarted"),
  )
  .action(async (typed: string[], { deps }: { deps: boolean }) => restart(await cluster(), typed, deps));

async function restart(
  cluster: DeployedCluster,
  typed: readonly string[],
  withFollowers: boolean,
): Promise<void> {
  const all = declaredReplicas(cluster);
  const named = typed.filter((name) => membersOf(name, all).length === 0);
  const implied = typed.length === 0 ? all : typed.flatMap((name) => membersOf(name, all));
  const active = implied.filter((replica) => !isStopped(replica) && !hasCompleted(replica));
  const chosen = [...new Set([...named.map((name) => serviceName(name, all)), ...serviceNames([], active)])];
  for (const service of serviceNames([], implied.filter(isStopped)))
    if (!chosen.includes(service)) print(`${service} stays stopped`);
  if (chosen.length === 0)
    print(typed.length === 0 ? "no service runs" : `no service of ${typed.join(" or ")} runs`);
  const order = restartOrder(all, ...chosen).filter((name) => withFollowers || chosen.includes(name));
  const declarations = declarationsOn(cluster).catch(() => undefined);
  const mentioned = declarations.then((found) => mentionFiles(found, order));
  let latest: readonly ReplicaStatus[] | undefined = all;
  for (const [index, next] of order.entries()) {
    if (!chosen.includes(next))
      print(
        `${next} restarts with ${chosen.filter((name) => restartOrder(all, name).includes(next)).join(", ")}`,
      );
    await Promise.all([resume(cluster, next), mentioned]);
    const tasks = replicasAmong(all, next);
    latest = await restartReplicas(cluster, next, tasks, latest);
    if (latest === undefined) {
      if (index + 1 < order.length) warn(`not restarted: ${order.slice(index + 1).join(", ")}`);
      return;
    }
    const definition = (await declarations)?.get(next)?.definition;
    if (definition === undefined || labelOf(definition, "restarts") !== undefined)
      printDependents(cluster, tasks);
  }
}

/** Under Docker, a restart reads mounted files again. Here they are copies, which only a deploy replaces. */
function mentionFiles(declarations: Declarations | undefined, services: readonly string[]): void {
  for (const service of services) {
    const definition = declarations?.get(service)?.definition;
    const hasFiles = definition?.command?.environment?.variables.some(({ name }) => name === FILES_VARIABLE);
    if (hasFiles || labelOf(definition, "uploads") !== undefined)
      warn(
        `${service} keeps the files of its last deploy; if you have edited one, run: npx ${COMMAND} deploy ${service}`,
      );
  }
}

/**
 * Restarts replicas one by one, each when the one before is healthy.
 *
 * @param latest the last status of all services
 * @returns that status afterwards; undefined if a replica is late
 */
async function restartReplicas(
  cluster: DeployedCluster,
  service: string,
  tasks: readonly ReplicaStatus[],
  latest: readonly ReplicaStatus[],
): Promise<readonly ReplicaStatus[] | undefined> {
  const wasStopped = tasks.every((one) => one.unit === "inactive" && one.mesos.length === 0);
  for (const replica of new Set(tasks.map(replicaName))) {
    const isComplete = (all: readonly ReplicaStatus[]) =>
      all.some((one) => replicaName(one) === replica && hasCompleted(one));
    if (!wasStopped || isComplete(tasks)) await end(cluster, service, replica, frameworksOf(latest, replica));
    if (!(await becomesHealthy(cluster, service))) return undefined;
    latest = declaredReplicas(cluster);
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
  await onLaunchers(cluster, launcherScript("restart-copy", replica));
  const deadline = Date.now() + END_SEC * 1_000;
  for (;;) {
    const left = frameworksOf(replicasOf(cluster, service), replica).filter((one) => before.includes(one));
    if (left.length === 0) return;
    if (Date.now() >= deadline)
      throw new Error(
        `${replica} must end within ${END_SEC} s, but still runs in these frameworks: ${left.join(" ")}`,
      );
    await sleep(POLL_MS);
  }
}
