import type { ContainerOptions } from "../../task/properties/container-options";

/** Properties for `MesosJob`. */
export interface MesosJobProps extends ContainerOptions {
  /** Name of the job: at most 63 lower-case letters, digits and hyphens, beginning with a letter. No other job or task may have it. */
  readonly jobName: string;
  /**
   * When it runs, as a calendar event of systemd without a time zone: `03:00`, `Mon..Fri 03:00`, or `*:0/15` for every 15 minutes.
   * A line of cron works too, like `0 3 * * 7` or `@daily`.
   *
   * A line of cron must not have both days of the month and days of the week. A schedule that matches no day, like 30 February,
   * starts no runs, and the synth warns of it. The schedule counts from the last deploy that changed the job.
   *
   * @default - none: it runs in a deploy, or by hand
   * @see https://www.freedesktop.org/software/systemd/man/latest/systemd.time.html#Calendar%20Events
   */
  readonly schedule?: string;
  /**
   * Time zone of the schedule, like `Europe/Berlin` or `UTC`. On a night when clocks change, a time that they skip comes an hour later, and
   * one that they repeat counts once.
   *
   * A frequent job therefore pauses for the repeated hour, unless the zone is `UTC`.
   *
   * @default - none; a schedule needs one
   */
  readonly timeZone?: string;
  /**
   * Whether a deploy that adds or changes the job runs it, and fails if the run does. Tasks can wait for that by `startAfterJobs`.
   *
   * @default - true without a schedule
   */
  readonly runOnDeploy?: boolean;
  /**
   * Time after which the agent kills a run, in seconds, from 1 to 604800. It counts for each try, from the start of the command.
   *
   * The run gets no grace period.
   *
   * @default 3600
   */
  readonly timeLimitSec?: number;
  /**
   * Number of tries before a run has failed, from 1 to 100. It gets five more tries if its command has not begun, for example because
   * its image could not be pulled.
   *
   * The waits between tries are 10, 20, 40 seconds and so on, up to 300.
   *
   * @default 1
   */
  readonly tries?: number;
  /**
   * How long a run in a deploy or by hand may wait for free capacity, in seconds, from 1 to 86400. Then it is given up. Scheduled runs
   * wait as long as it takes.
   *
   * @default 600
   */
  readonly startTimeoutSec?: number;
}
