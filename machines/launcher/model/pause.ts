/** The file that stops a service or a job has the time, and a second line with the cause unless the stop is by hand. It may be empty. */
import type { Cause } from "../../../lib/contracts/requests/operations";
import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

export interface Pause {
  /** In seconds since 1970, or 0 if that is unknown. */
  readonly at: number;
  readonly cause?: Cause;
}

export function readPause({ files }: Store, file: string): Pause | undefined {
  const [at, cause] = files.read(file)?.split("\n") ?? [];
  return at === undefined ? undefined : { at: Number(at) || 0, cause: parseJson(cause) };
}

export function pauseText({ at, cause }: Pause): string {
  return `${at}\n${cause === undefined ? "" : `${JSON.stringify(cause)}\n`}`;
}
