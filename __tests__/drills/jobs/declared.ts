import type { HostAddresses } from "../hosts/host-stack";

/** `context.labJobs` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  /** Version of the job `migrate` and of the service `app`. From the second on, the migration runs until the lab ends it. */
  readonly version: string;
  /** Time of day at which the job `backup` is due. That is hours away, because a scheduled run would change the counts. */
  readonly backupAt: string;
  /** Whether the job `old` is no longer declared. */
  readonly withoutOld?: boolean;
}

/** Value of the secret of the job `backup`. */
export const SECRET = "open-sesame";

/** Time zone of that job. */
export const TIME_ZONE = "Europe/Berlin";

/** The time of day there, such as `03:00`, for seconds since 1970. */
export function clockTime(time: number): string {
  return new Intl.DateTimeFormat("de", { timeStyle: "short", timeZone: TIME_ZONE }).format(time * 1000);
}

/** Length of a run that the lab ends, in seconds. */
export const UNTIL_ENDED = 86_400;
