import { ALERTS_TASK } from "../../../lib/contracts/monitoring-names";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { alertmanagerOf } from "../../../client/cluster/monitoring/alertmanager";
import { ALL, silence } from "../../../client/cluster/monitoring/silences";
import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { print, progress } from "../../../client/terminal/print";

/** How long the renewal of one machine is silenced, in seconds. If `renew` is interrupted, messages come again after that. */
export const MACHINE_SEC = 1_800;

/** How long alerts take to end after the last machine, in seconds. */
export const AFTERMATH_SEC = 240;

/** Whether a cluster with these replicas sends alerts. */
export function sendsAlerts(replicas: readonly ReplicaStatus[]): boolean {
  return replicas.some(({ service }) => service === ALERTS_TASK);
}

/** Silences all alerts from now on: machines and services that `renew` stops are no incident. A failure does not stop the renewal. */
export function silenceRenewal(cluster: DeployedCluster, seconds: number): void {
  try {
    print(silence(alertmanagerOf(cluster), { what: ALL, seconds, by: "renew" }));
  } catch (error) {
    progress(`alerts are not silenced: ${(error as Error).message}`);
  }
}
