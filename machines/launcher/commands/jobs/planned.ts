/** Reads jobs for commands. They need only the files, so they also work while the launcher's process does not run. */
import { hasStoredSecrets } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import { type Job, jobFile, readJob, readJobDefinition, statusFiles } from "../../jobs/job-files";
import { dueNow, type Plan } from "../../jobs/plan";
import type { Run } from "../../jobs/runs";
import { damageText } from "../../model/damage";
import { runFetchSecrets } from "../../services/preparation";
import { Failure, requireName } from "../command";

export function requireJob(host: Host, name: string | undefined): Job {
  const job = readJob(host, requireName(name));
  if (job === undefined) throw new Failure(`this master has no job ${name}; deploy it first`);
  return job;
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

/** The definition of a job as JSON, with the values of all its secrets. */
export async function jobWithSecrets(host: Host, name: string): Promise<string> {
  const definition = readJobDefinition(host, name);
  if (definition === undefined) throw new Failure(damageText(jobFile(host, name, "json")));
  if (!hasStoredSecrets(definition)) return JSON.stringify(definition);
  const { code, stdout, stderr } = await runFetchSecrets(host, name, jobFile(host, name, "json"));
  if (code !== 0) throw new Failure(stderr.trim());
  return stdout;
}
