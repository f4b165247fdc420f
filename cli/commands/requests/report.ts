/** Requests and their summary, for people and as JSON. */
import { localTime } from "../../../client/terminal/past-time";
import { milliseconds, printable, textTable } from "../../../client/terminal/text";
import { plural } from "../../../lib/contracts/plural";
import type { Release } from "../../../lib/contracts/release-format";
import type { Counts, Found, Grouping, LoggedRequest } from "../../../machines/protocol/request-log";

/** The releases that the masters know, by their ids. */
export type Releases = ReadonlyMap<string, Release>;

/** The summary of all agents. `--json` prints it. */
export interface Totals {
  readonly requests: number;
  readonly errors: number;
  /** Absent without requests. */
  readonly ms?: Readonly<Record<string, number>>;
  readonly top?: readonly {
    value: string | number | null;
    commit?: string;
    requests: number;
    errors: number;
  }[];
}

const PERCENTILES = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, max: 1 };

const known = (value: string): string | null => (value === "-" ? null : value);

/** `releases` names a release by its time and its commit. */
function releaseTime(id: string, releases: Releases): string {
  const release = releases.get(id);
  return release === undefined ? id : localTime(release.time);
}

/** Its values are printable, or the line would not have been read. */
export function requestLine(request: LoggedRequest, releases: Releases): string {
  const { time, client, host, method, path, status, bytes, ms, service, replica, release, commit, id } =
    request;
  return [
    localTime(Date.parse(time) / 1000),
    client.padEnd(15),
    status,
    `${ms} ms`.padStart(8),
    `${bytes} B`.padStart(9),
    `${method} ${known(host) ?? ""}${path}`.padEnd(40),
    known(replica) ?? service,
    known(commit) ?? releaseTime(release, releases),
    id,
  ].join("  ");
}

export function requestJson(request: LoggedRequest): string {
  const { time, status, bytes, ms } = request;
  return JSON.stringify({
    ...Object.fromEntries(Object.entries(request).map(([name, value]) => [name, known(value)])),
    time: Date.parse(time) / 1000,
    status: Number(status),
    bytes: Number(bytes),
    ms: Number(ms),
  });
}

/** @param rows the number of the most frequent values. Minutes are then in the order of time */
export function totalsOf(responses: readonly Found[], top: Grouping | undefined, rows: number): Totals {
  const summaries = responses.flatMap(({ summary }) => summary ?? []);
  const sum = (one: Counts, other: Counts = [0, 0]): Counts => [one[0] + other[0], one[1] + other[1]];
  const [requests, errors] = summaries.reduce((all, { counts }) => sum(all, counts), [0, 0] as Counts);
  const groups = new Map<string, Counts>();
  for (const [value, counts] of summaries.flatMap((one) => one.groups))
    groups.set(value, sum(counts, groups.get(value)));
  const largest = [...groups]
    .sort(([a, one], [b, other]) => other[0] - one[0] || (a < b ? -1 : 1))
    .slice(0, rows);
  if (top === "minute") largest.sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    requests,
    errors,
    ms: percentilesOf(summaries.flatMap(({ durations }) => durations)),
    top:
      top &&
      largest.map(([text, counts]) => {
        const [value = "", commit = "-"] = text.split(" ");
        return {
          value: typedValue(value, top),
          commit: known(commit) ?? undefined,
          requests: counts[0],
          errors: counts[1],
        };
      }),
  };
}

/** It has the same type as in a request's JSON. */
function typedValue(value: string, top: Grouping): string | number | null {
  if (top === "minute") return Date.parse(`${value}Z`) / 1000;
  return top === "status" ? Number(value) : known(value);
}

function percentilesOf(durations: (readonly [ms: number, requests: number])[]): Totals["ms"] {
  let all = 0;
  const ranks = durations.sort(([a], [b]) => a - b).map(([ms, count]) => ({ ms, rank: (all += count) }));
  const at = (share: number): number => ranks.find(({ rank }) => rank >= share * all)?.ms ?? 0;
  if (all === 0) return undefined;
  return Object.fromEntries(Object.entries(PERCENTILES).map(([name, share]) => [name, at(share)]));
}

export function totalsLines(totals: Totals, top: Grouping | undefined, releases: Releases): string[] {
  const times = Object.entries(totals.ms ?? {}).map(([name, ms]) => `${name} ${milliseconds(ms)}`);
  const head = [
    `${plural(totals.requests, "request")}, ${plural(totals.errors, "error")} (5xx)`,
    times.join(", "),
  ];
  const rows = (totals.top ?? []).map(({ value, commit = "-", requests, errors }) => {
    const name = top === "minute" ? localTime(Number(value)).slice(0, -3) : String(value ?? "-");
    const names = top === "release" ? [releaseTime(name, releases), commit] : [name];
    return [String(requests), String(errors), ...names].map(printable);
  });
  const titles = ["requests", "errors", top ?? "", ...(top === "release" ? ["commit"] : [])];
  return [...head.filter(Boolean), ...(rows.length === 0 ? [] : ["", ...textTable(titles, rows)])];
}
