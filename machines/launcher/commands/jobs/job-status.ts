import type { JobRun, JobState } from "../../../protocol/requests/status";
import { parseJson } from "../../../runtime/model/definition";
import type { Host } from "../../../runtime/system/ports";
import type { Handler } from "../../api/handler";
import { type Job, jobFile, jobNames, readJob } from "../../jobs/job-files";
import type { Plan } from "../../jobs/plan";
import { Planner } from "../../jobs/planner";
import { type Run, succeededAt } from "../../jobs/runs";
import { listedMounts } from "../../model/volume-use";
import { readPolicy } from "../../protection/policies";
import { readRefusals } from "../../protection/refusals";
import { leftBy } from "../owners";
import { hindranceOf } from "./planned";

export const JOB_STATUS: Handler<"jobs"> = {
  async run(context) {
    const planner = new Planner(context);
    const refusals = Map.groupBy(readRefusals(context), ({ service }) => service);
    const states: JobState[] = [];
    for (const job of jobNames(context).flatMap((name) => readJob(context, name) ?? [])) {
      await planner.queryCalendar(job);
      const refused = refusals.get(job.name)?.map(({ text }) => text);
      states.push({ ...stateOf(context, job, planner.plan(job), planner.now()), refused });
    }
    return states;
  },
};

function stateOf(host: Host, job: Job, plan: Plan, now: number): JobState {
  const { why = null, seconds } = hindranceOf(host, job, plan) ?? {};
  const [last] = job.runs;
  return {
    job: job.name,
    schedule: job.schedule ?? null,
    timeZone: job.schedule === undefined ? null : job.timeZone,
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

function runState({ task, state, began, ended, message }: Run, now: number): JobRun {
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
