/** Finds out for a deploy whether a job can store backups. It pauses no task, and runs outside of Mesos. */
import { parseJson, type TaskInfo } from "../../../runtime/model/definition";
import { jobOf, requireCopyService, useRole } from "./job";
import { forgetFailedStream } from "./long-pause";
import { Restic } from "./restic";

/**
 * Opens or creates the repository, and writes and deletes a file in it.
 *
 * @param definition of the job, with its secrets
 * @throws Error with the reason, but without these secrets
 */
export async function check(definition: string): Promise<void> {
  const { command, container_spec: spec } = parseJson<TaskInfo>(definition) ?? {};
  if (command === undefined) throw new Error("the master has sent no definition of the job");
  const job = jobOf(command.arguments?.slice(1) ?? []);
  const secrets: [name: string, value: string][] = [];
  for (const { name, value = "", secret } of command.environment?.variables ?? []) {
    const hidden = Buffer.from(secret && "value" in secret ? secret.value.data : "", "base64").toString();
    process.env[name] = hidden || value;
    if (hidden !== "") secrets.push([name, hidden]);
  }
  try {
    requireCopyService();
    forgetFailedStream(job);
    await useRole(spec, `${job.name}.${process.pid}`);
    const restic = new Restic();
    await restic.prepare(job);
    // The file is the lock that this takes. Another restic's lock only delays a backup.
    const { code, stderr } = await restic.runWithTimeout(["cat", "config"]);
    if (code === 0 ? stderr.includes("unlocking") : !stderr.includes("already locked"))
      throw new Error(`restic can read the repository, but cannot write or delete there: ${stderr.trim()}`);
  } catch (error) {
    const problem = error as Error;
    for (const [name, value] of secrets) problem.message = problem.message.replaceAll(value, `[${name}]`);
    problem.message = problem.message.replace(/\/\/[^/\s]*@/g, "//");
    throw problem;
  }
}
