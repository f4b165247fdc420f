import { type Attempt, attemptsIn } from "../../model/attempts";
import { readService, type Service } from "../../model/declared";
import { parseTaskId } from "../../model/ids";
import type { GetTasks } from "../../model/mesos-json";
import { type Command, Failure, requireName } from "../command";
import { TaskOutput } from "./output";
import type { Run } from "./sandbox";

/** Prints the last lines that the replicas of a service wrote. With `follow`, also prints new ones until its standard input ends. */
export const taskLog: Command = {
  usage: "NAME LINES [follow]",
  accepts: ([, lines = "", follow = "follow"]) => /^\d+$/.test(lines) && follow === "follow",
  async run(context, [given, lines, follow]) {
    const name = requireName(given);
    const service = readService(context, name);
    const output = new TaskOutput(context);
    let known = await context.mesos.tasks();
    if (known === undefined)
      throw new Failure(`no leading master answers, so it is unknown where ${name} runs`);
    for (const run of lastRuns(known, service))
      if (!(await output.print(run, Number(lines))))
        context.log(`the agent of ${run.task} does not answer, or has no output of it`);
    while (follow !== undefined && (await context.pause(1))) {
      // While the leader changes, the replicas that were known last are followed.
      known = (await context.mesos.tasks()) ?? known;
      for (const run of lastRuns(known, service)) await output.print(run);
    }
    output.flush();
  },
};

/** The last run of each replica. One that has not ended is preferred. */
function lastRuns(answer: GetTasks, { name, installed }: Service): Run[] {
  const last = new Map<number, Run & Partial<Attempt>>();
  // The leader soon forgets the run of a replica that has completed.
  for (const { number, completion } of installed) if (completion?.holds) last.set(number, completion);
  for (const attempt of attemptsIn(answer)) {
    const id = parseTaskId(attempt.task);
    if (id?.service !== name || id.isFill) continue;
    if (attempt.isCurrent || last.get(id.number)?.isCurrent !== true) last.set(id.number, attempt);
  }
  return [...last].sort(([a], [b]) => a - b).map(([, attempt]) => attempt);
}
