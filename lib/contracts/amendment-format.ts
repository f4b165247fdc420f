import type { FixedAddress } from "./address-format";
import type { Sharers } from "./definition-format";
import type { Policy } from "./policy-format";

/** The file in the launcher's upload with a line `NAME JSON` for each service and job. */
export const AMENDMENTS_FILE = "/etc/amendments";

/** Additions to the definition of a service or job. They are not part of its hash, so a change restarts no task. */
export interface Amendment {
  /** How many words of its command are an entrypoint, which `run` keeps. */
  readonly entrypointWords?: number;
  /** The services that restart each time this one has started. */
  readonly restarts?: readonly string[];
  /** Only present if its replicas may complete, which the masters must then tell each other. */
  readonly mayComplete?: true;
  /** Only present if its replicas may be moved out of the way of a service with volumes. */
  readonly mayMove?: true;
  /** Read at each start, also of a job. */
  readonly sharers?: Sharers;
  /** Only present if it has a fixed address. */
  readonly address?: FixedAddress;
  /** The connections that it may open. This applies to running tasks, too. */
  readonly policy?: Policy;
}
