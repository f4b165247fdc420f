import type { HostAddresses } from "../hosts/host-stack";

/** `context.labJobs` in the cdktf.json of the lab's copy of the project. */
export interface Declared extends HostAddresses {
  /** Version of the job `migrate` and of the service `app`. From the second on, the migration runs until the lab ends it. */
  readonly version: string;
  /** Whether the job `old` is no longer declared. */
  readonly withoutOld?: boolean;
}

/** Value of the secret of the job `backup`. */
export const SECRET = "open-sesame";

/** Schedule of that job. */
export const NIGHTLY = { schedule: "03:00", timeZone: "Europe/Berlin" } as const;

/** Length of a run that the lab ends, in seconds. */
export const UNTIL_ENDED = 86_400;
