/** The metrics of jobs. The Mesos master serves them as a file of its web UI, where agents fetch them. */
import type { Job } from "./job-files";
import type { Plan } from "./plan";
import { succeededAt } from "./runs";

/** The name of that file at `/assets`. */
export const METRICS_ASSET = "cdktf-mesos-jobs";

export interface PlannedJob {
  readonly job: Job;
  readonly plan: Plan;
}

/** Never empty: Mesos leaks a file descriptor each time it serves an empty file. */
export function metricsText(jobs: readonly PlannedJob[], master: string): string {
  const lines = jobs.flatMap(({ job, plan: { running, hasFailed, isLate, due } }) => {
    const values = {
      running: Number(running !== undefined),
      failed: Number(hasFailed),
      late: Number(isLate),
      succeeded_timestamp_seconds: succeededAt(job.runs),
      ...(due !== undefined && running === undefined && { due_timestamp_seconds: due.at }),
    };
    return Object.entries(values).map(
      ([key, value]) => `mesos_job_${key}{master="${master}",name="${job.name}"} ${value}`,
    );
  });
  return `${lines.join("\n")}\n`;
}
