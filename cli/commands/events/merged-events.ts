import type { ClusterEvent } from "./cluster-event";

/** How far apart two masters may notice a change that can happen again, in seconds. */
const APART_SEC = 60;

/** These happen once to a framework or in a release, however late a master notices them. */
const ONCE = new Set([
  "started",
  "moving",
  "ended",
  "failed",
  "deployed",
  "rolled-back",
  "removed",
  "changed",
]);

interface Merged {
  event: ClusterEvent;
  /** The time of the event on each master that has recorded it. */
  readonly times: Map<string, number>;
}

/** The events of all masters as one history, without duplicates. */
export class MergedEvents {
  private readonly byKey = new Map<string, Merged[]>();
  /** Events that `take` has not returned yet, with their time of arrival in milliseconds. */
  private readonly fresh = new Map<Merged, number>();

  /** Adds an event of a master, which may send it again after a new connection. */
  public add(master: string, event: ClusterEvent, now = Date.now()): void {
    const key = keyOf(event);
    const similar = this.byKey.get(key) ?? [];
    const same = ONCE.has(event.kind) ? similar[0] : sameAmong(similar, master, event);
    if (same === undefined) {
      const merged = { event, times: new Map([[master, event.time]]) };
      similar.push(merged);
      this.byKey.set(key, similar);
      this.fresh.set(merged, now);
    } else {
      same.event = combined(same.event, event);
      same.times.set(master, event.time);
    }
  }

  /** Returns the new events that came until a time, the oldest first. */
  public take(cameUntil = Infinity): ClusterEvent[] {
    const due = [...this.fresh].filter(([, came]) => came <= cameUntil).map(([merged]) => merged);
    for (const merged of due) this.fresh.delete(merged);
    return due.map(({ event }) => event).sort((a, b) => a.time - b.time);
  }
}

/** `failed` has the same key as `ended`, because a master may not know how a task ended. */
function keyOf({ kind, framework, task, machine, reason, time, release }: ClusterEvent): string {
  if (release !== undefined) return `${release} ${task}`;
  if (framework !== undefined) return `${kind === "failed" ? "ended" : kind} ${framework}`;
  return [kind, task, machine, reason, kind === "leader" ? time : ""].join(" ");
}

/** Finds an earlier record of an event: one that this master has sent before, or else another master's that is nearest in time. */
function sameAmong(similar: readonly Merged[], master: string, { time }: ClusterEvent): Merged | undefined {
  const distance = ({ event }: Merged) => Math.abs(event.time - time);
  const near = similar.filter((one) => distance(one) <= APART_SEC);
  return (
    near.find(({ times }) => times.get(master) === time) ??
    near.filter(({ times }) => !times.has(master)).sort((a, b) => distance(a) - distance(b))[0]
  );
}

/** Merges two records of an event: the more detailed one, with the earlier time. */
function combined(one: ClusterEvent, other: ClusterEvent): ClusterEvent {
  const worth = ({ reason, state }: ClusterEvent) =>
    (reason === undefined ? 0 : 2) + (state === undefined ? 0 : 1);
  const better = worth(other) > worth(one) ? other : one;
  return { ...better, machine: one.machine ?? other.machine, time: Math.min(one.time, other.time) };
}
