import { withoutEscapes } from "../../lib/contracts/escapes";

/** A line of the history of a cluster. `cdktf-mesos events` reads these keys. */
export interface ClusterEvent {
  /** In seconds since 1970. */
  readonly time: number;
  readonly kind:
    | TaskEventKind
    | "waiting"
    | "refused"
    | "scaled"
    | "unmeasured"
    | "damaged"
    | "leader"
    | "agent-lost"
    | "agent-back"
    | "agent-behind";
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
}

export type TaskEventKind = "started" | "healthy" | "unhealthy" | "moving" | "ended" | "failed";

const MOST_CHARACTERS = 300;

/** One short line without control characters. Mesos' messages can contain text from tasks and registries. */
export function plainLine(text: string): string {
  const line = withoutEscapes(text)
    .replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ")
    .trim();
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}
