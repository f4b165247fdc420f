import { localTime } from "../../terminal/past-time";
import { HEARTBEAT, TEST } from "./alertmanager";
import type { ServiceClient } from "./service-client";

/** The subject of a silence that covers all alerts. */
export const ALL = "all";

/** A silence, as Alertmanager lists it. Ours have their subject as their comment. */
interface Silence {
  readonly id: string;
  readonly comment: string;
  readonly createdBy: string;
  readonly endsAt: string;
  readonly status: { readonly state: string };
}

/** A silence to make. */
export interface NewSilence {
  /** Name of an alert, of the task, machine, volume, route or job that alerts are about, or `ALL`. */
  readonly what: string;
  readonly seconds: number;
  /** Its author. It replaces that author's earlier silence with the same subject. */
  readonly by: string;
}

/** The silences that have not ended. */
export function silences(client: ServiceClient): Silence[] {
  const all = JSON.parse(client({ path: "/api/v2/silences" })[0] as string) as Silence[];
  return all.filter(({ status }) => status.state !== "expired");
}

/** A silence as a line for people. */
export function silenceLine({ comment, endsAt, createdBy }: Omit<Silence, "id" | "status">): string {
  const what = comment === ALL ? "all alerts are" : `${comment} is`;
  return `${what} silenced until ${localTime(Date.parse(endsAt) / 1000)}, by ${createdBy}`;
}

/**
 * Silences alerts for a time. The heartbeat and tests still go out.
 *
 * @returns a line for people
 */
export function silence(client: ServiceClient, { what, seconds, by }: NewSilence): string {
  const earlier = silences(client).filter(({ comment, createdBy }) => comment === what && createdBy === by);
  const matchers = [
    what === ALL
      ? { name: "alertname", value: ".+", isRegex: true }
      : { name: /^[A-Z]/.test(what) ? "alertname" : "who", value: what, isRegex: false },
    { name: "alertname", value: `${HEARTBEAT}|${TEST}`, isRegex: true, isEqual: false },
  ];
  // Alertmanager begins it at once, also if the clock of this computer is some minutes fast.
  const [startsAt, endsAt] = [-600, seconds].map((offset) =>
    new Date(Date.now() + offset * 1000).toISOString(),
  ) as [string, string];
  const made = { matchers, startsAt, endsAt, comment: what, createdBy: by };
  client({ path: "/api/v2/silences", body: made });
  for (const one of earlier) end(client, one);
  return silenceLine(made);
}

/**
 * Ends the silences about something; with `ALL`, every one.
 *
 * @returns their number
 */
export function endSilences(client: ServiceClient, what: string): number {
  const ending = silences(client).filter(({ comment }) => what === ALL || comment === what);
  for (const one of ending) end(client, one);
  return ending.length;
}

function end(client: ServiceClient, { id }: Silence): void {
  client({ method: "DELETE", path: `/api/v2/silence/${id}` });
}
