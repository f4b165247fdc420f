/** Needed by releases up to 0.3.0, whose schedules counted from the time of the deploy on the computer that ran it. */
import { jobFile, jobNames } from "../jobs/job-files";
import type { Host } from "../system/ports";

/** Lets the schedule of a job that a fast clock has declared in the future count from now. */
export function redateFutureJobs(host: Host): void {
  const now = Math.floor(host.clock.now());
  for (const file of jobNames(host).map((job) => jobFile(host, job, "job"))) {
    const [hash, declaredAt, ...settings] = (host.files.read(file) ?? "").split(" ");
    if (Number(declaredAt) > now) host.files.write(file, [hash, now, ...settings].join(" "));
  }
}
