import { withoutEscapes } from "../../../lib/contracts/escapes";
import { localTime } from "../../terminal/past-time";

/** Something that has happened on a cluster, as a master has recorded it. */
export interface ClusterEvent {
  /** In seconds since 1970. */
  readonly time: number;
  /** Such as `started`. A later release may have more kinds. */
  readonly kind: string;
  readonly service?: string;
  readonly task?: string;
  /** Each start of a task has a framework of its own. */
  readonly framework?: string;
  /** The address of the agent, or that of the leader. */
  readonly machine?: string;
  /** The state in which a task has ended. */
  readonly state?: string;
  readonly reason?: string;
}

/** Reads a line that a master has printed; undefined if it is no event. Control characters are removed from its texts. */
export function readEvent(line: string): ClusterEvent | undefined {
  const plain = (_key: string, value: unknown) =>
    typeof value === "string" ? withoutEscapes(value).replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ") : value;
  try {
    const event = JSON.parse(line, plain) as Partial<ClusterEvent> | null;
    return typeof event?.time === "number" && typeof event.kind === "string"
      ? (event as ClusterEvent)
      : undefined;
  } catch {
    return undefined;
  }
}

const WORDS: Readonly<Record<string, string>> = {
  healthy: "is healthy",
  unhealthy: "is unhealthy",
  moving: "is moving to another agent",
  unmeasured: "lacks a measurement of its load",
  waiting: "waits to start",
  "agent-behind": "does not follow changes",
  damaged: "has a damaged file",
  leader: "is the leading master",
  "agent-lost": "does not answer the leading master",
  "agent-back": "is back",
};

/** A line for people. @param names of machines, by their addresses */
export function eventLine(event: ClusterEvent, names?: ReadonlyMap<string, string>): string {
  const { time, kind, task, state, reason } = event;
  const machine = names?.get(event.machine ?? "") ?? event.machine;
  // Its reason is a whole sentence.
  if (kind === "refused") return `${localTime(time)} ${reason}`;
  if (kind === "scaled") return `${localTime(time)} ${task} was scaled ${reason}`;
  const subject = task?.replace(/-\d{14}$/, "") ?? machine;
  const place = task !== undefined && machine !== undefined && kind !== "moving" ? ` on ${machine}` : "";
  const why = reason ?? (kind === "failed" ? state : undefined);
  return `${localTime(time)} ${subject} ${WORDS[kind] ?? kind}${place}${why === undefined ? "" : `: ${why}`}`;
}
