import type { Host } from "../../runtime/system/ports";
import { nextTime } from "./calendar";
import type { Job } from "./job-files";
import { type Plan, planOf, scheduleBase } from "./plan";

interface CalendarResult {
  readonly query: string;
  readonly time?: number;
  /** When to query again, if the calendar has failed. */
  readonly expiresAt: number;
}

/** Plans jobs, and caches the last result of the calendar for each. */
export class Planner {
  private readonly results = new Map<string, CalendarResult>();

  constructor(private readonly host: Host) {}

  /** In whole seconds since 1970, as in the records. */
  public now(): number {
    return Math.floor(this.host.clock.now());
  }

  /** Whether the calendar must be queried before the plan of a job has its next scheduled run. */
  public lacksResult(job: Job): boolean {
    return job.schedule !== undefined && this.cachedResult(job) === undefined;
  }

  public async queryCalendar(job: Job): Promise<void> {
    if (job.schedule === undefined || !this.lacksResult(job)) return;
    const { processes, clock, periods } = this.host;
    const query = calendarQuery(job);
    try {
      const time = await nextTime(processes, job.schedule, job.timeZone, scheduleBase(job));
      this.results.set(job.name, { query, time, expiresAt: Infinity });
    } catch (error) {
      this.host.log(`cannot read the schedule of ${job.name}: ${(error as Error).message}`);
      this.results.set(job.name, { query, expiresAt: clock.elapsed() + periods.AGAIN_SEC });
    }
  }

  public plan(job: Job): Plan {
    return planOf(job, this.cachedResult(job)?.time, this.now(), this.host.periods);
  }

  public forget(name: string): void {
    this.results.delete(name);
  }

  private cachedResult(job: Job): CalendarResult | undefined {
    const result = this.results.get(job.name);
    return result?.query === calendarQuery(job) && this.host.clock.elapsed() < result.expiresAt
      ? result
      : undefined;
  }
}

function calendarQuery(job: Job): string {
  return `${job.schedule} ${job.timeZone} ${scheduleBase(job)}`;
}
