import { generationAt } from "../../../protocol/generation";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { formerHashes, type Job, jobFile, statusFiles } from "../../jobs/job-files";
import { Planner } from "../../jobs/planner";
import { withTaskLock } from "../command";
import { requireJob } from "./planned";

/** With `isOnce`, a deploy continues the run of an interrupted one. */
export const runJob: Handler<"run-job"> = {
  run(context, params) {
    const { name } = requireJob(context, params.name);
    return withTaskLock(context, name, async () => {
      const job = requireJob(context, name);
      const named = params.isOnce ? earlierRun(context, job) : params.time;
      // A second ahead, so that it is later than a run that is being started.
      const time = named ?? generationAt(context.clock.now() + 1);
      if (time > job.asked) {
        context.files.write(jobFile(context, name, "asked"), `${time}\n`);
        context.files.remove(jobFile(context, name, "stopped"));
        context.files.remove(statusFiles(context).refusal(name));
      }
      await context.launcher.reload(name);
      return time;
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
