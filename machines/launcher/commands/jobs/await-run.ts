import type { RunEvent, RunResult } from "../../../protocol/requests/waits";
import type { Handler } from "../../api/handler";
import { type Job, readJob } from "../../jobs/job-files";
import type { Plan } from "../../jobs/plan";
import { Planner } from "../../jobs/planner";
import { describeRun, endingOf, isAtLimit, hasSucceeded, type Run } from "../../jobs/runs";
import { droppedOf } from "../../protection/refusals";
import { type Context, Failure } from "../command";
import { TaskOutput } from "../reports/output";
import { shortages } from "./job-capacity";
import { hindranceOf, requireJob, sandboxOf } from "./planned";

const LOOK_SEC = 0.5;

export const awaitRun: Handler<"await-run"> = {
  async run(context, params, emit) {
    const { name } = requireJob(context, params.name);
    for (const { text } of await shortages(context, { job: name }).catch(() => []))
      context.log(`warning: ${text}`);
    const planner = new Planner(context);
    const wait = new Wait(context, params.time, emit);
    for (;;) {
      const job = readJob(context, name);
      if (job === undefined) return { hasSucceeded: false, reason: `${name} was removed` };
      await planner.queryCalendar(job);
      const result = await wait.resultOf(job, planner.plan(job));
      if (result !== undefined) return result;
      if (!(await context.pause(LOOK_SEC))) throw new Failure("nobody waits for the run");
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
    private readonly emit: (event: RunEvent) => void,
  ) {
    this.output = new TaskOutput({
      ...context,
      print: (text) => emit({ kind: "output", text: text.replace(/\n$/, "") }),
    });
    this.hopefulAt = context.clock.elapsed();
  }

  /** Reports changes. The result is undefined while the run has a try left. */
  public async resultOf(job: Job, plan: Plan): Promise<RunResult | undefined> {
    const tries = triesSince(job.runs, this.time);
    const [run] = tries;
    if (run === undefined) return this.explain(job, plan);
    // A quick try can begin and end between two checks.
    for (const one of tries.reverse()) if (!this.reported.has(one.task.id)) await this.show(one, one !== run);
    if (run.ended === 0) return undefined;
    if (tries.some(hasSucceeded)) return { hasSucceeded: true };
    if (plan.due?.task.generation !== run.task.generation) {
      for (const { text } of droppedOf(this.context, job.name)) this.say(text);
      return { hasSucceeded: false };
    }
    const why = hindranceOf(this.context, job, plan)?.why;
    this.say(`${job.name} is tried again${why === undefined ? "" : `, but ${why}`}`);
    return undefined;
  }

  private async show(run: Run, isSuperseded: boolean): Promise<void> {
    await this.output.print(sandboxOf(run));
    if (run.ended !== 0 || isSuperseded) {
      this.output.flush();
      this.reported.add(run.task.id);
    }
    const text = describeRun(run);
    if (text !== this.lastLine)
      this.emit({
        kind: "try",
        run: run.task.replica,
        state: run.state,
        ending: endingOf(run),
        isAtLimit: isAtLimit(run),
        text,
      });
    this.lastLine = text;
  }

  /** Logs why the run has not begun, until the masters have given it up. */
  private explain(job: Job, plan: Plan): RunResult | undefined {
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
      return {
        hasSucceeded: false,
        reason: `${job.name} has not started within its 'startTimeoutSec': ${this.reason}`,
      };
    return undefined;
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
