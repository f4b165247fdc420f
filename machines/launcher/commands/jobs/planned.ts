/** Reads jobs for commands. They need only the files, so they also work while the launcher's process does not run. */
import type { Host } from "../../../runtime/system/ports";
import { type Job, readJob, statusFiles } from "../../jobs/job-files";
import { dueNow, type Plan } from "../../jobs/plan";
import type { Run } from "../../jobs/runs";
import { Failure, requireName } from "../command";

export function requireJob(host: Host, name: string | undefined): Job {
  const job = readJob(host, requireName(name));
  if (job === undefined) throw new Failure(`this master has no job ${name}; deploy it first`);
  return job;
}

/** Whether an argument is a time such as 20261224020000. */
export function isTime(text = ""): boolean {
  return /^\d{14}$/.test(text);
}

/** Why the planned run does not start, as far as this master knows, and for how many more seconds if that is known. */
export function hindranceOf(host: Host, job: Job, plan: Plan): { why: string; seconds?: number } | undefined {
  const now = Math.floor(host.clock.now());
  if (now < plan.unsureUntil)
    return { why: "its lost agent may still have the last run", seconds: plan.unsureUntil - now };
  if (dueNow(plan, now) === undefined) return undefined;
  const why = host.files.read(statusFiles(host).waits)?.trim() || job.refusal?.why;
  return why ? { why } : undefined;
}

/** The location of a run's output. */
export function sandboxOf({ task, framework, agent }: Run) {
  return { task: task.id, framework, agent };
}
