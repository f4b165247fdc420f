import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { HISTORY_VOLUME } from "../contracts/monitoring-names";

/** Size of the volume of Prometheus, in GiB. It cannot follow the number of tasks, as a disk never shrinks. */
export const DEFAULT_HISTORY_GIB = 10;

/** Folder of the data in the container. */
export const HISTORY_PATH = "/prometheus";

/**
 * Adds the volume for the data of Prometheus, which goes with the monitoring. On AWS it is a disk, so that it survives its agent.
 *
 * @param host the host of your own that holds it; by default the first agent does
 */
export function addHistoryVolume(
  cluster: MesosCluster | HostCluster,
  sizeGiB: number,
  host?: string,
): IVolume {
  const options = { deleteOnRemoval: true, startEmpty: true };
  return cluster instanceof HostCluster
    ? cluster.addVolume(HISTORY_VOLUME, { ...options, host })
    : cluster.addVolume(HISTORY_VOLUME, { ...options, sizeGiB });
}
