/** The messages of a session with the launcher's entry point `bin/api`. Each is one line of JSON. */

/** The parameters of a request that has none. */
export type None = Record<string, never>;

/** With this argument, the launcher's process serves the session for as long as it can, which saves the master a Node. */
export const LIGHT_OPTION = "--light";

/** A request of the client. */
export interface RequestMessage {
  /** Unique in the session. A repeated one is ignored. */
  readonly id: number;
  /** The client's `FORMAT`. The launcher refuses any other than its own. */
  readonly format: number;
  readonly request: string;
  readonly params: unknown;
  /** The request is cancelled if the client sends no line for this long. An empty one will do. */
  readonly silenceSec?: number;
  /** The id of the operation that has started the client; see `OPERATION_VARIABLE`. */
  readonly operation?: string;
}

/** Ends a request that waits or follows. It is still answered. A change goes on. */
export interface CancelMessage {
  readonly id: number;
  readonly cancel: true;
}

/** The topic of a log line that a client may hide or reword. */
export type LogTopic = "routine" | "leaving-routes" | "operation";

/** A line from the launcher. `id` is that of its request. */
export type LauncherMessage =
  /** Comes first, and again if another process takes the session over. The client then sends all requests that have no answer yet. */
  | { readonly ready: { readonly format: number } }
  | { readonly id: number; readonly event: unknown }
  /** A line for people. Programs must not read it. */
  | { readonly id: number; readonly log: string; readonly topic?: LogTopic }
  | { readonly id: number; readonly result: unknown }
  /** The id is null if the line was no request. */
  | { readonly id: number | null; readonly error: { readonly code: ErrorCode; readonly message: string } };

/** Why a launcher has not done what it was asked. Add a code when a client must tell one failure from others. */
export type ErrorCode =
  | "failed"
  | "bad-request"
  | "other-format"
  /** A conflicting operation is running. */
  | "busy"
  /** No leading Mesos master answers. */
  | "no-leader"
  /** This master has no definition of the service or job. */
  | "not-installed";
