import { type Job, jobFile, jobNames, readJob } from "../../jobs/job-files";
import type { Plan } from "../../jobs/plan";
import { Planner } from "../../jobs/planner";
import { type Run, succeededAt } from "../../jobs/runs";
import { parseJson } from "../../model/definition";
import { groupBy } from "../../model/view";
import { listedMounts } from "../../model/volume-use";
import { readPolicy } from "../../protection/policies";
import { readRefusals } from "../../protection/refusals";
import type { Host } from "../../system/ports";
import type { Command } from "../command";
import { leftBy } from "../owners";
import { hindranceOf } from "./planned";

/**
 * Prints the jobs of this launcher as a JSON array: the last run of each, its next one, and what is wrong.
 *
 * It reads only the records and the schedules, so a job is also late if the process that starts it is dead.
 */
export const JOB_STATUS: Command = {
  usage: "",
  accepts: () => true,
  async run(context) {
    const planner = new Planner(context);
    const refusals = groupBy(readRefusals(context), ({ service }) => service);
    const states: object[] = [];
    for (const job of jobNames(context).flatMap((name) => readJob(context, name) ?? [])) {
      await planner.ask(job);
      const refused = refusals.get(job.name)?.map(({ text }) => text);
      states.push({ ...stateOf(context, job, planner.plan(job), planner.now()), refused });
    }
    context.print(`${JSON.stringify(states)}\n`);
  },
};

function stateOf(host: Host, job: Job, plan: Plan, now: number): object {
  const { why = null, seconds } = hindranceOf(host, job, plan) ?? {};
  const [last] = job.runs;
  return {
    job: job.name,
    schedule: job.schedule || null,
    timeZone: job.schedule === "" ? null : job.zone,
    next: plan.due?.at ?? null,
    failed: plan.hasFailed,
    late: plan.isLate,
    waits: seconds === undefined ? why : `${why}, for ${seconds} s more`,
    succeeded: succeededAt(job.runs) || null,
    last: last === undefined ? null : runState(last, now),
    left_by: leftBy(host, job.name),
    protection: readPolicy(host, job.name)?.mode,
    volumes: listedMounts(parseJson(host.files.read(jobFile(host, job.name, "json")))),
  };
}

function runState({ task, state, began, ended, message }: Run, now: number): object {
  const code = state === "TASK_FINISHED" ? "0" : /exited with status (\d+)/.exec(message)?.[1];
  return {
    task: task.id,
    state,
    began: began || null,
    ended: ended || null,
    seconds: (ended || now) - began,
    message: message || null,
    exitCode: code === undefined ? null : Number(code),
  };
}
