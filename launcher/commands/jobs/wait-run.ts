import { type Job, readJob } from "../../jobs/job-files";
import type { Plan } from "../../jobs/plan";
import { Planner } from "../../jobs/planner";
import { describeRun, hasSucceeded, type Run } from "../../jobs/runs";
import { droppedOf } from "../../protection/refusals";
import { type Command, type Context, Failure } from "../command";
import { TaskOutput } from "../reports/output";
import { warnOfNoRoom } from "./job-room";
import { hindranceOf, isTime, requireJob, sandboxOf } from "./planned";

const LOOK_SEC = 0.5;

/** Shows the output of a run that was asked for, and waits until it has succeeded, or fails when it has no try left. */
export const WAIT_RUN: Command = {
  usage: "JOB TIME",
  accepts: (args) => args.length === 2 && isTime(args[1]),
  async run(context, [given, time]) {
    const { name } = requireJob(context, given);
    await warnOfNoRoom(context, { job: name });
    const planner = new Planner(context);
    const wait = new Wait(context, Number(time));
    for (;;) {
      const job = readJob(context, name);
      if (job === undefined) throw new Failure(`${name} was removed`);
      await planner.ask(job);
      if (await wait.hasSucceeded(job, planner.plan(job))) return;
      await context.clock.sleep(LOOK_SEC);
    }
  },
};

class Wait {
  private readonly output: TaskOutput;
  private lastLine = "";
  /** The tries whose end was reported. */
  private readonly reported = new Set<string>();
  /** The last known reason why the run has not begun, and when it last could still begin. */
  private reason = "see, on the leading master: sudo journalctl -u mesos-launcher";
  private hopefulAt: number;

  constructor(
    private readonly context: Context,
    private readonly time: number,
  ) {
    this.output = new TaskOutput(context);
    this.hopefulAt = context.clock.elapsed();
  }

  /** Reports changes, and fails if the run has no try left. */
  public async hasSucceeded(job: Job, plan: Plan): Promise<boolean> {
    const tries = triesSince(job.runs, this.time);
    const [run] = tries;
    if (run === undefined) {
      this.explain(job, plan);
      return false;
    }
    // A quick try can begin and end between two checks.
    for (const one of tries.reverse()) if (!this.reported.has(one.task.id)) await this.show(one, one !== run);
    if (run.ended === 0) return false;
    if (tries.some(hasSucceeded)) return true;
    if (plan.due?.task.generation !== run.task.generation) {
      for (const { text } of droppedOf(this.context, job.name)) this.say(text);
      throw new Failure(`${job.name} has failed`);
    }
    const why = hindranceOf(this.context, job, plan)?.why;
    this.say(`${job.name} is tried again${why === undefined ? "" : `, but ${why}`}`);
    return false;
  }

  private async show(run: Run, isSuperseded: boolean): Promise<void> {
    await this.output.print(sandboxOf(run));
    if (run.ended !== 0 || isSuperseded) {
      this.output.flush();
      this.reported.add(run.task.id);
    }
    this.say(describeRun(run));
  }

  /** Logs why the run has not begun, and fails once the masters have given it up. */
  private explain(job: Job, plan: Plan): void {
    const { clock, periods } = this.context;
    const { running, due } = plan;
    const why =
      running === undefined ? hindranceOf(this.context, job, plan)?.why : `${running.task.id} must end first`;
    if (why !== undefined) {
      this.reason = why;
      this.say(`${job.name} waits: ${why}`);
    }
    const isQueued =
      running !== undefined ||
      (due !== undefined && (due.task.generation === job.asked || due.task.number > 1));
    if (isQueued && job.asked >= this.time) this.hopefulAt = clock.elapsed();
    else if (clock.elapsed() - this.hopefulAt > 2 * periods.VIEW_SEC + periods.OFFER_SEC)
      throw new Failure(`${job.name} has not started within its 'startTimeoutSec': ${this.reason}`);
  }

  private say(line: string): void {
    if (line !== this.lastLine) this.context.log(line);
    this.lastLine = line;
  }
}

/** The tries of the first run since a time, the latest first. */
function triesSince(runs: readonly Run[], time: number): Run[] {
  const first = runs.filter(({ task }) => task.generation >= time).pop();
  return runs.filter(({ task }) => task.generation === first?.task.generation);
}
