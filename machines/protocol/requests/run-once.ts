/** Tasks that a user runs by hand. No launcher restarts them. */
import type { CopyRequest, OneOffRequest } from "../one-off-format";

/** Both take the lock that the launcher needs for each start. */
export interface RunOnceRequests {
  /** Runs a task until it ends, or the request is cancelled. It fails if no master leads, or no agent has capacity. */
  "run-once": { params: RunOnce; event: RunEvent; result: RunEnding };
  /** Suspends this master's starts of tasks until it is cancelled, for at most 30 seconds. */
  "suspend-starts": { params: Record<string, never>; event: "suspended"; result: undefined };
}

/** A command in a container like those of a service, or a whole definition for Mesos. A launcher that knows no copies refuses `onCopy`. */
export type RunOnce = (
  { readonly service: OneOffRequest } | { readonly onCopy: CopyRequest } | { readonly definition: object }
) & {
  /** After this many seconds, including the pull of the image, the task is ended. */
  readonly limitSec?: number;
  /** For the message to those whose operations must wait for it. */
  readonly person?: string;
};

/** Output of the task, or the place of its container. */
export type RunEvent =
  | { readonly kind: "stdout" | "stderr"; readonly text: string }
  /** The agent at this address holds the container. Such a task has no output. */
  | { readonly kind: "held"; readonly framework: string; readonly agent: string };

/** Why `run-once` has ended. */
export type RunEnding =
  /** Nothing has run, because the volumes must be filled first. */
  { readonly kind: "unfilled" } | { readonly kind: "cancelled" } | ({ readonly kind: "ended" } & LastStatus);

/** How a task has ended, or how it stood at the time limit. */
export interface LastStatus {
  readonly task: string;
  readonly seconds: number;
  /** Whether it has started, and Mesos has reported its end. */
  readonly hasRun: boolean;
  /** Absent if Mesos has reported none. The message is then the last output of `mesos-execute`. */
  readonly state?: string;
  readonly reason?: string;
  readonly message?: string;
}
