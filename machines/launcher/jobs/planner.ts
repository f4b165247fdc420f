import type { Host } from "../../runtime/system/ports";
import { nextTime } from "./calendar";
import type { Job } from "./job-files";
import { type Plan, planOf, scheduleBase } from "./plan";

interface Answer {
  readonly question: string;
  readonly time?: number;
  /** When to query again, if the calendar has failed. */
  readonly expiresAt: number;
}

/** Plans jobs, and caches the last result of the calendar for each. */
export class Planner {
  private readonly answers = new Map<string, Answer>();

  constructor(private readonly host: Host) {}

  /** In whole seconds since 1970, as in the records. */
  public now(): number {
    return Math.floor(this.host.clock.now());
  }

  /** Whether the calendar must be queried before the plan of a job has its next scheduled run. */
  public lacksAnswer(job: Job): boolean {
    return job.schedule !== undefined && this.answerFor(job) === undefined;
  }

  public async ask(job: Job): Promise<void> {
    if (job.schedule === undefined || !this.lacksAnswer(job)) return;
    const { processes, clock, periods } = this.host;
    const question = questionOf(job);
    try {
      const time = await nextTime(processes, job.schedule, job.timeZone, scheduleBase(job));
      this.answers.set(job.name, { question, time, expiresAt: Infinity });
    } catch (error) {
      this.host.log(`cannot read the schedule of ${job.name}: ${(error as Error).message}`);
      this.answers.set(job.name, { question, expiresAt: clock.elapsed() + periods.AGAIN_SEC });
    }
  }

  public plan(job: Job): Plan {
    return planOf(job, this.answerFor(job)?.time, this.now(), this.host.periods);
  }

  public forget(name: string): void {
    this.answers.delete(name);
  }

  private answerFor(job: Job): Answer | undefined {
    const answer = this.answers.get(job.name);
    return answer?.question === questionOf(job) && this.host.clock.elapsed() < answer.expiresAt
      ? answer
      : undefined;
  }
}

function questionOf(job: Job): string {
  return `${job.schedule} ${job.timeZone} ${scheduleBase(job)}`;
}
