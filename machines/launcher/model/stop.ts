/** The file that stops a service or a job has the time, and a second line with the cause unless the stop is by hand. It may be empty. */
import type { Cause } from "../../protocol/requests/operations";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

/** The extension of that file. Masters store it under this older name. */
export const STOPPED_EXTENSION = "paused";

export interface Stop {
  /** In seconds since 1970, or 0 if that is unknown. */
  readonly at: number;
  readonly cause?: Cause;
}

export function readStop({ files }: Store, file: string): Stop | undefined {
  const [at, cause] = files.read(file)?.split("\n") ?? [];
  return at === undefined ? undefined : { at: Number(at) || 0, cause: parseJson(cause) };
}

export function stopFileText({ at, cause }: Stop): string {
  return `${at}\n${cause === undefined ? "" : `${JSON.stringify(cause)}\n`}`;
}
