/** Who may get a copy of a stack's data. It is a part of the stack's manifest, so the masters have it as it was last deployed. */
import { parsed } from "./attempt";
import { RECORD_KEY } from "./data-losses";

/** A `DataCopyPolicy`. The state and the masters have it, so it is a stored format. */
export interface CopyPolicy {
  /** Names like `staging`, and patterns like `pr-*`. */
  readonly environments: readonly string[];
  /** The names of the clusters whose production may get the data. */
  readonly clusters: readonly string[];
  readonly jobs: readonly CopyJob[];
  /** The files with the stack's secrets that its uploads may have. A copy for an environment lacks them. */
  readonly secretFiles: readonly { readonly volume: string; readonly path: string }[];
}

/** A change of each copy for an environment. It has either `sql` or `command`. */
export interface CopyJob {
  /** The service or job in whose container it runs, by its name in the stack of the policy. */
  readonly task: string;
  readonly sql?: string;
  readonly command?: readonly string[];
}

/** The policy in the input of a record of data; undefined for any other resource. */
export function recordedPolicy(input: unknown): CopyPolicy | undefined {
  const text = (input as Record<string, unknown> | null | undefined)?.[RECORD_KEY];
  return typeof text === "string" ? parsed<{ copies?: CopyPolicy }>(text)?.copies : undefined;
}
