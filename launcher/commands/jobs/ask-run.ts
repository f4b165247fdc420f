import { generationAt } from "../../../lib/contracts/generation";
import { formerHashes, type Job, jobFile, statusFiles } from "../../jobs/job-files";
import { Planner } from "../../jobs/planner";
import type { Host } from "../../system/ports";
import { changing, type Command } from "../command";
import { isTime, requireJob } from "./planned";

/**
 * Asks for a run of a job, and prints its time.
 *
 * Call it on one master without a time, and then on the others with that time: whichever leads starts the run, once. With `once`, an
 * unfinished or successful run of the installed definition is enough, so a deploy continues the run of an interrupted one.
 */
export const ASK_RUN: Command = {
  usage: "JOB [once | TIME]",
  accepts: (args) => args.length === 1 || (args.length === 2 && (args[1] === "once" || isTime(args[1]))),
  async run(context, [given, which]) {
    const { name } = requireJob(context, given);
    await changing(context, name, async () => {
      const job = requireJob(context, name);
      const named =
        which === "once" ? earlierRun(context, job) : which === undefined ? undefined : Number(which);
      // A second ahead, so that it is later than a run that is being started.
      const time = named ?? generationAt(context.clock.now() + 1);
      if (time > job.asked) {
        context.files.write(jobFile(context, name, "asked"), `${time}\n`);
        context.files.remove(jobFile(context, name, "paused"));
        context.files.remove(statusFiles(context).refusal(name));
      }
      await context.launcher.reload(name);
      context.print(`${time}\n`);
    });
  },
};

/** The time of an unfinished or successful run of the installed definition, regardless of the schedule. */
function earlierRun(host: Host, job: Job): number | undefined {
  const { running, due } = new Planner(host).plan(job);
  const hashes = [job.hash, ...formerHashes(host, job.name)];
  const earlier = job.runs.find(
    (run) =>
      hashes.includes(run.hash) &&
      (run.state === "TASK_FINISHED" || run === running || run.task.generation === due?.task.generation),
  );
  if (earlier !== undefined) return earlier.task.generation;
  return due?.task.number === 1 && due.task.generation === job.asked ? job.asked : undefined;
}
