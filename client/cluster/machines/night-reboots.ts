import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../deployed-cluster";
import { machineName, withMachineNames } from "../machine-names";
import { onEach, type RemoteRun } from "../ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";

const ORDER_REBOOTS = "/opt/cdktf-mesos/bin/order-reboots";

/** Exit code of `order-reboots hold` if it has found a machine that is being rebooted. */
const IS_REBOOTING = 3;

const POLL_MS = 5_000;

/** Remarks of `status` on nightly reboots; none if they work, or are turned off. */
export async function rebootRemarks(cluster: DeployedCluster): Promise<string[]> {
  const run = await onFirstMaster(cluster, "status 2>&1");
  if (run === undefined) return [];
  if (run.status === SSH_COULD_NOT_CONNECT)
    return [
      `${machineName(cluster, run.host)} does not answer; no machine reboots at night until it is back`,
    ];
  return withMachineNames(cluster, run.stdout)
    .split("\n")
    .filter((line) => line !== "");
}

/** Suspends the nightly reboots for half an hour, and waits for a machine that is being rebooted. */
export async function suspendReboots(cluster: DeployedCluster, say: (line: string) => void): Promise<void> {
  for (let tries = 0; (await onFirstMaster(cluster, "hold"))?.status === IS_REBOOTING; tries++) {
    if (tries === 0) say("waiting for a machine that the cluster is rebooting for updates");
    await sleep(POLL_MS);
  }
}

async function onFirstMaster(cluster: DeployedCluster, args: string): Promise<RemoteRun | undefined> {
  if (cluster.rebootHours === undefined) return undefined;
  return (await onEach(cluster, cluster.masters.slice(0, 1), `sudo ${ORDER_REBOOTS} ${args}`))[0];
}
