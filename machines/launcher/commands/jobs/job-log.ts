import { type Handler, requireCount } from "../../api/handler";
import { readJob } from "../../jobs/job-files";
import { describeRun, lineOf, type Run } from "../../jobs/runs";
import { TaskOutput } from "../reports/output";
import { requireJob, sandboxOf } from "./planned";

export const JOB_LOG: Handler<"job-log"> = {
  async run(context, { job, lines, runs: count, follow }, emit) {
    [lines, count].forEach(requireCount);
    const { name, runs } = requireJob(context, job);
    const output = new TaskOutput(context, emit);
    let reported = "";
    const print = async (run: Run, lastLines?: number): Promise<void> => {
      await output.print(sandboxOf(run), lastLines);
      if (lineOf(run) === reported) return;
      reported = lineOf(run);
      output.flush();
      emit({ lines: [describeRun(run)] });
    };
    if (runs.length === 0) emit({ lines: [`${name} has not run yet`] });
    for (const run of runs.slice(0, count).reverse()) await print(run, lines);
    while (follow && (await context.pause(1))) {
      const last = readJob(context, name)?.runs[0];
      if (last !== undefined) await print(last);
    }
  },
};
