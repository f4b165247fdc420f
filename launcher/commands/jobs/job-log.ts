import { readJob } from "../../jobs/job-files";
import { describeRun, lineOf, type Run } from "../../jobs/runs";
import type { Command } from "../command";
import { TaskOutput } from "../reports/output";
import { requireJob, sandboxOf } from "./planned";

/** Prints the last lines that the last runs of a job wrote. With `follow`, also prints new ones until its standard input ends. */
export const JOB_LOG: Command = {
  usage: "JOB LINES RUNS [follow]",
  accepts: ([, lines = "", count = "", follow = "follow"]) =>
    /^\d+ \d+$/.test(`${lines} ${count}`) && follow === "follow",
  async run(context, [given, lines, count, follow]) {
    const { name, runs } = requireJob(context, given);
    const output = new TaskOutput(context);
    let reported = "";
    const print = async (run: Run, lastLines?: number): Promise<void> => {
      await output.print(sandboxOf(run), lastLines);
      if (lineOf(run) === reported) return;
      reported = lineOf(run);
      output.flush();
      context.print(`${describeRun(run)}\n`);
    };
    if (runs.length === 0) context.print(`${name} has not run yet\n`);
    for (const run of runs.slice(0, Number(count)).reverse()) await print(run, Number(lines));
    while (follow !== undefined && (await context.pause(1))) {
      const last = readJob(context, name)?.runs[0];
      if (last !== undefined) await print(last);
    }
  },
};
