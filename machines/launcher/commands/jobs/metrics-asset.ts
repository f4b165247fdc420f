import type { Host } from "../../../runtime/system/ports";
import { jobNames, statusFiles } from "../../jobs/job-files";
import { METRICS_ASSET } from "../../jobs/metrics";
import { linkAsset, unlinkAsset } from "../assets";
import { withNamedLock } from "../command";

/** All jobs share the link, and a deploy may install one while it removes another. */
const LOCK = "jobs";

export function serveMetrics(host: Host): Promise<void> {
  return withNamedLock(host, LOCK, async () => {
    if (!(await linkAsset(host, METRICS_ASSET, statusFiles(host).metrics)))
      host.log("the Mesos master on this host does not serve the metrics of jobs");
  });
}

/** Removes what the jobs have outside the launcher's folder. */
export async function removeMetrics(host: Host): Promise<void> {
  await unlinkAsset(host, METRICS_ASSET);
  host.files.remove(statusFiles(host).folder);
}

export function removeMetricsWithoutJobs(host: Host): Promise<void> {
  return withNamedLock(host, LOCK, async () => {
    if (jobNames(host).length === 0) await removeMetrics(host);
  });
}
