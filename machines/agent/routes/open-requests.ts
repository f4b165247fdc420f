import type { Drain } from "../../runtime/feed/messages";
import type { Machine } from "../machine";
import { outputOf } from "./router";

/**
 * The tasks at which this router has no open request. HAProxy closes its connection to a task after each answer. Unlike its statistics,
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
