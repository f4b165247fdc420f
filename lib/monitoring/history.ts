import type { Construct } from "constructs";
import { HISTORY_VOLUME } from "../contracts/monitoring-names";
import { ValidationError } from "../errors";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { TaskRegistry } from "../deployment/task-registry";
import type { IVolume } from "../task/volumes/volume";
import { Volumes } from "../task/volumes/volumes";
import type { MonitoringProps } from "./monitoring-props";
import { invalid, validateFlag } from "../private/value-checks";

/** Size of the volume of Prometheus, in GiB. It cannot follow the number of tasks, as a disk never shrinks. */
export const DEFAULT_HISTORY_GIB = 10;

/** Folder of the data in the container. */
export const HISTORY_PATH = "/prometheus";

/**
 * Adds the volume for the data of Prometheus, which takes over the history of an earlier monitoring. On AWS it is a disk, so that it
 * survives its agent.
 *
 * @param host the host of your own that holds it; by default the first agent does
 * @returns undefined for an imported cluster
 */
export function addHistoryVolume(
  cluster: IMesosCluster,
  sizeGiB: number,
  host?: string,
): IVolume | undefined {
  const options = { useAnyData: true, sizeGiB, ...(host !== undefined && { host }) };
  const volume = Volumes.ofCreated(cluster)?.add(HISTORY_VOLUME, options);
  TaskRegistry.of(cluster).files.requireGate();
  return volume;
}

/**
 * The volume of a monitoring: the given one, or else a new one. It has none if its history is disposable.
 *
 * @throws ValidationError if the history cannot be kept, or the properties contradict each other
 */
export function historyVolume(scope: Construct, props: MonitoringProps): IVolume | undefined {
  const { cluster, volume, keepHistory = true, historyGiB = DEFAULT_HISTORY_GIB } = props;
  validateFlag(scope, "keepHistory", keepHistory);
  if (!keepHistory && volume !== undefined)
    throw invalid(scope, "keepHistory", "be true with 'volume'", false, "remove one of them");
  if (!keepHistory) return undefined;
  const storage = volume ?? addHistoryVolume(cluster, historyGiB);
  if (storage !== undefined) return storage;
  const fix = TaskRegistry.of(cluster).isPlainMesos
    ? "a plain Mesos has no volumes, so set"
    : "pass a Volume, or set";
  throw new ValidationError(
    scope,
    `'volume' must be given for an imported cluster, got nothing; ${fix} 'keepHistory' to false to let each restart delete the history`,
  );
}
