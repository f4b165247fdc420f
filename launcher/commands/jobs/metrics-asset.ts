import { jobNames, statusFiles } from "../../jobs/job-files";
import { METRICS_ASSET } from "../../jobs/metrics";
import type { Host } from "../../system/ports";
import { linkAsset, unlinkAsset } from "../assets";
import { Failure } from "../command";

const LOCK_SEC = 900;

export function serveMetrics(host: Host): Promise<void> {
  return locked(host, async () => {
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
  return locked(host, async () => {
    if (jobNames(host).length === 0) await removeMetrics(host);
  });
}

/** All jobs share the link, and a deploy may install one while it removes another. */
async function locked({ files, paths }: Host, change: () => Promise<void>): Promise<void> {
  const release = await files.lock(`${paths.run}/jobs.lock`, LOCK_SEC);
  if (release === undefined) throw new Failure("another change of the jobs has been running for 15 minutes");
  await change().finally(release);
}
