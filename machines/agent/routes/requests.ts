import type { Drain, RequestCounts } from "../../runtime/feed/messages";
import type { Machine } from "../machine";
import type { QueryUnanswered } from "../request-log/canary-counts";
import { routerPaths, UNANSWERED_PATH } from "./paths";
import { outputOf } from "./router";

/** A page of HAProxy's socket for statistics; empty if it does not answer. */
export async function readStatistics({ root, processes }: Machine, path: string): Promise<string> {
  const socket = `${routerPaths(root).private}/statistics.sock`;
  const options = ["--silent", "--max-time", "3", "--noproxy", "*", "--unix-socket", socket];
  return (await processes.run("curl", [...options, `http://router${path}`])).stdout;
}

export function unansweredRequests(machine: Machine): QueryUnanswered {
  return async (backend, from, to) => {
    const query = [backend, Math.ceil(from), Math.floor(to)].join();
    const found = /^(\d+) (\d+)$/.exec(await readStatistics(machine, `${UNANSWERED_PATH}?${query}`));
    return found ? { old: Number(found[1]), new: Number(found[2]) } : undefined;
  };
}

/**
 * The requests for some services that HAProxy has answered since its last reload. Backends are named `SERVICE:PORT:NUMBER`, and one that
 * only redirects has port 0.
 *
 * @see https://docs.haproxy.org/2.6/management.html#9.1
 */
export function requestCounts(csv: string, services: readonly string[]): RequestCounts {
  const [names = [], ...rows] = csv.split("\n").map((line) => line.split(","));
  const counts = new Map<string, number>();
  for (const row of rows) {
    const [service = "", port] = row[0]?.split(":") ?? [];
    if (row[1] !== "BACKEND" || !Number(port) || !services.includes(service)) continue;
    const responses = row.filter((_, index) => names[index]?.startsWith("hrsp_"));
    counts.set(
      service,
      responses.reduce((sum, one) => sum + Number(one), counts.get(service) ?? 0),
    );
  }
  return [...counts];
}

/**
 * The tasks at which this router has no open request. HAProxy closes its connection to a task after each response. Unlike its statistics,
 * the kernel also knows the connections of the processes that a reload has replaced.
 */
export async function withoutRequests(machine: Machine, drains: readonly Drain[]): Promise<Drain[]> {
  const listing = await outputOf(machine, "ss -Htn4 state established state syn-sent");
  const peers = new Set(listing.match(/[\d.]+:\d+(?= *$)/gm));
  // Other ports do not count: Mesos' agent stays connected to the executor, which has the task's address.
  return drains.filter(({ address, ports }) =>
    ports?.split(",").every((port) => !peers.has(`${address}:${port}`)),
  );
}
