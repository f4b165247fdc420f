import { type Attempt, attemptsIn } from "../../model/attempts";
import { readService, type Service } from "../../model/declared";
import { parseTaskId } from "../../model/ids";
import type { GetTasks } from "../../model/mesos-json";
import { groupBy } from "../../model/view";
import { type Command, Failure, requireName } from "../command";
import { TaskOutput } from "./output";
import type { Run } from "./sandbox";

/** Prints the last lines that the replicas of services wrote. With `follow`, also prints new ones until its standard input ends. */
export const taskLog: Command = {
  usage: "NAME[,NAME…] LINES [follow]",
  accepts: ([, lines = "", follow = "follow"]) => /^\d+$/.test(lines) && follow === "follow",
  async run(context, [given = "", lines, follow]) {
    const services = given.split(",").map((name) => readService(context, requireName(name)));
    const runsIn = (answer: GetTasks) => {
      const attempts = groupBy(attemptsIn(answer), ({ task }) => parseTaskId(task)?.service ?? "");
      return services.flatMap((service) => lastRuns(attempts.get(service.name) ?? [], service));
    };
    const output = new TaskOutput(context);
    let known = await context.mesos.tasks();
    if (known === undefined)
      throw new Failure(`no leading master answers, so it is unknown where ${given} runs`);
    for (const run of runsIn(known))
      if (!(await output.print(run, Number(lines))))
        context.log(`the agent of ${run.task} does not answer, or has no output of it`);
    while (follow !== undefined && (await context.pause(1))) {
      // While the leader changes, the replicas that were known last are followed.
      known = (await context.mesos.tasks()) ?? known;
      for (const run of runsIn(known)) await output.print(run);
    }
    output.flush();
  },
};

/** The last run of each replica. One that has not ended is preferred. */
function lastRuns(attempts: readonly Attempt[], { installed }: Service): Run[] {
  const last = new Map<number, Run & Partial<Attempt>>();
  // The leader soon forgets the run of a replica that has completed.
  for (const { number, completion } of installed) if (completion?.holds) last.set(number, completion);
  for (const attempt of attempts) {
    const id = parseTaskId(attempt.task);
    if (id === undefined || id.isFill) continue;
    if (attempt.isCurrent || last.get(id.number)?.isCurrent !== true) last.set(id.number, attempt);
  }
  return [...last].sort(([a], [b]) => a - b).map(([, attempt]) => attempt);
}
