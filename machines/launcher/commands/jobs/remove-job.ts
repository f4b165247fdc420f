import { jobFile, readJob, statusFiles } from "../../jobs/job-files";
import { amendmentFile } from "../../model/amendment";
import { noteRemoval } from "../../model/removals";
import { formerSharersFile } from "../../model/sharers";
import { pruneArchives } from "../../model/task-files";
import { unlinkAssets } from "../assets";
import { withTaskLock, type Command, type Context, Failure, requireName } from "../command";
import { awaitGone } from "../ending";
import { removeImageStore } from "../install/programs";
import { removeUnits } from "../install/units";
import { removalOf, writeClaims } from "../owners";
import { removeMetrics, removeMetricsWithoutJobs } from "./metrics-asset";

/** With `--unit`, it only removes what is outside the launcher's folder, for a host that leaves its cluster and still has a launcher. */
export const REMOVE_JOB: Command = {
  usage: "JOB | --unit",
  accepts: (args) => args.length === 1,
  run: (context, [name]) => (name === "--unit" ? leaveHost(context) : removeJob(context, requireName(name))),
};

async function leaveHost(context: Context): Promise<void> {
  await removeUnits(context);
  await removeMetrics(context);
  await removeImageStore(context);
  await unlinkAssets(context);
}

/** Removes a job from this master, and ends its run on whichever agent. It takes the job's lock, and succeeds if nothing of it is left. */
export function removeJob(context: Context, job: string): Promise<void> {
  return withTaskLock(context, job, () => removeLockedJob(context, job));
}

/** Removes a job. The caller must hold the lock. */
export async function removeLockedJob(context: Context, job: string): Promise<void> {
  const { files } = context;
  await dropJob(context, job);
  const left = await awaitGone(context, job);
  if (left === undefined)
    throw new Failure(
      `${job} starts no more runs here, but no leading master answers, so one may still run; destroy again when one does`,
    );
  if (left.length > 0) throw new Failure(`${job} still runs, in these frameworks: ${left.join(" ")}`);
  pruneArchives(context, job);
  for (const fileOf of [amendmentFile, formerSharersFile]) files.remove(fileOf(context, job));
  writeClaims(context, job, []);
  await removeJobFiles(context, job);
  context.log(`${job} is removed`, "routine");
}

/** Afterwards, this master starts no more runs of a job. */
export async function dropJob(context: Context, job: string): Promise<void> {
  const { asked = 0, runs = [], hash } = readJob(context, job) ?? {};
  noteRemoval(
    context,
    job,
    [asked, ...runs.map(({ task }) => task.generation)],
    removalOf(context, job, hash),
  );
  context.files.remove(jobFile(context, job, "job"));
  await context.launcher.reload(job);
}

export async function removeJobFiles(context: Context, job: string): Promise<void> {
  removeOwnJobFiles(context, job);
  await removeMetricsWithoutJobs(context);
}

/** The same without the link that all jobs share, which the launcher's process may not change. */
export function removeOwnJobFiles(context: Context, job: string): void {
  const { files } = context;
  files.remove(statusFiles(context).folderOf(job));
  // The definition goes last: if this fails, the next try finds the job by it.
  for (const kind of ["asked", "former", "stopped", "runs", "json"] as const)
    files.remove(jobFile(context, job, kind));
}
