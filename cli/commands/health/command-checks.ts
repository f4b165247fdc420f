/** Runs the health checks that are commands, such as those of Compose services, in their containers. */
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { findMachine } from "../../../client/cluster/nodes";
import {
  hasCompleted,
  isStopped,
  queryReplicas,
  replicaName,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { onHost, type RemoteRun } from "../../../client/cluster/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../../client/cluster/ssh/ssh-args";
import { printable } from "../../../client/terminal/text";
import type { CommandCheck } from "../../../machines/protocol/requests/reports";
import { enterTaskLine } from "../../../client/cluster/containers/enter-task";

/** How much of the last line of a failed check is shown. */
const SHOWN_CHARACTERS = 200;

/** For each check, why its service is unhealthy; empty if it passes in all replicas. */
export async function runCommandChecks(
  cluster: DeployedCluster,
  checks: readonly CommandCheck[],
): Promise<{ service: string; trouble: string }[]> {
  const all = checks.length === 0 ? [] : await queryReplicas(cluster);
  const results = [];
  // One after the other, because a shared connection takes only a few sessions.
  for (const check of checks) {
    const replicas = all.filter((one) => one.service === check.service && !hasCompleted(one));
    const troubles = [];
    for (const replica of replicas) {
      const trouble = await troubleOf(cluster, replica, check);
      if (trouble !== "")
        troubles.push(replicas.length > 1 ? `${replicaName(replica)}: ${trouble}` : trouble);
    }
    results.push({ service: check.service, trouble: troubles.join("; ") });
  }
  return results;
}

async function troubleOf(
  cluster: DeployedCluster,
  replica: ReplicaStatus,
  { words, timeoutSec }: CommandCheck,
): Promise<string> {
  const task = replica.mesos.find(({ state, reachable }) => state === "TASK_RUNNING" && reachable !== false);
  if (task === undefined) return isStopped(replica) ? "is stopped" : "does not run";
  const host = await findMachine(cluster, task.agent);
  // Agents that AWS manages accept no login, so the last result in Mesos counts.
  if (host === undefined) return task.healthy ? "" : "has not passed its last check";
  const line = enterTaskLine(["--check", task.framework, `${timeoutSec}`, ...words]);
  return failureOf(await onHost(cluster, host, line));
}

function failureOf({ status, stdout, stderr }: RemoteRun): string {
  if (status === 0) return "";
  const last = `${stdout}\n${stderr}`.split("\n").findLast((line) => line.trim() !== "");
  const result =
    status === SSH_COULD_NOT_CONNECT ? "the check or ssh failed" : `the check exited with ${status}`;
  return last === undefined ? result : `${result}: ${printable(last.trim().slice(0, SHOWN_CHARACTERS))}`;
}
