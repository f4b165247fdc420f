/** Output and history. With `follow`, a request goes on until it is cancelled. */

export interface LogRequests {
  /** The last lines that the replicas of services wrote. */
  "service-log": {
    params: { services: readonly string[]; lines: number; follow?: boolean };
    event: LogLines;
    result: undefined;
  };
  /** The last lines of the last runs of a job. A line without a source follows each run, and says how it stands. */
  "job-log": {
    params: { job: string; lines: number; runs: number; follow?: boolean };
    event: LogLines;
    result: undefined;
  };
  /** The last lines that this launcher has recorded of the starts of each replica, unless it stands by. */
  "start-log": {
    params: { services: readonly string[]; lines: number };
    result: { replica: string; lines: string[] }[];
  };
  /** The events that this master has recorded, for all tasks or for one service or job. */
  events: {
    params: { service?: string; follow?: boolean };
    event: readonly ClusterEvent[];
    result: undefined;
  };
}

/** Whole lines of one output, without their ends. */
export interface LogLines {
  /** Like `web-1 stdout`. */
  readonly source?: string;
  readonly lines: readonly string[];
}

/** The lines as people read them, each with its end. */
export function logText({ source, lines }: LogLines): string {
  return lines.map((line) => `${source === undefined ? "" : `${source} | `}${line}\n`).join("");
}

/** A line of the history of a cluster. `events --json` prints these keys. */
export interface ClusterEvent {
  /** In seconds since 1970. */
  readonly time: number;
  readonly kind:
    | TaskEventKind
    | "waiting"
    | "refused"
    | "scaled"
    | "unmeasured"
    | "canary"
    | "damaged"
    | "leader"
    | "agent-lost"
    | "agent-back"
    | "agent-behind"
    | "deployed"
    | "rolled-back"
    | "removed"
    | "changed";
  /** The name of the service or the job. */
  readonly service?: string;
  /** The id of the task. An event about a whole service has its name here. */
  readonly task?: string;
  /** Each start of a task has a framework of its own. */
  readonly framework?: string;
  /** The address of the agent, or that of the leader. */
  readonly machine?: string;
  /** The state in which a task has ended. */
  readonly state?: string;
  readonly reason?: string;
  /** Only the events of a release have its id, and perhaps a person and a `commitWord`. */
  readonly release?: string;
  readonly person?: string;
  readonly commit?: string;
}

/** The events in the life of one task. */
export type TaskEventKind = "started" | "healthy" | "unhealthy" | "moving" | "ended" | "failed";
