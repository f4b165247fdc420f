/** Finds the tasks of this agent that have no client, whether that came by a name, a fixed address or a published port. */
import type { Drain } from "../../runtime/feed/messages";
import { runInEach } from "../addresses/networks";
import type { Machine } from "../machine";

/** In the states that are left out, the client has got all data. */
const LIST_SOCKETS = "ss -Htuni state all exclude time-wait exclude fin-wait-2".split(" ");

/** A connection that has had data this recently, in milliseconds, may be in the middle of an answer. */
const QUIET_MS = 1000;

/** Linux chooses a port from here on for a program that asks for any: the default of `ip_local_port_range`. */
const FIRST_RANDOM_PORT = 32768;

/** The protocol, the state, both queues, the own address and port, and the line with the details of TCP. */
const SOCKET = /^(tcp|udp) +(\S+) +(\d+) +(\d+) +(\S+):(\d+) .*(\n[ \t].*)?/gm;

/** A task on the agent's own network never counts as idle, because the command fails for it. */
export async function idleTasks(machine: Machine, drains: readonly Drain[]): Promise<Drain[]> {
  const containers = new Set(drains.flatMap(({ container }) => container ?? []));
  const results = await runInEach(machine, [...containers], LIST_SOCKETS);
  const listings = new Map(results.filter((one) => !one.hasFailed).map((one) => [one.network, one.output]));
  return drains.filter(({ container, onlyBusy = false }) => {
    const listing = listings.get(container);
    return listing !== undefined && !mayHaveClients(listing, onlyBusy);
  });
}

/** The task's own connections to others do not count. Nothing shows whether a port of UDP has clients. */
function mayHaveClients(listing: string, onlyBusy: boolean): boolean {
  const sockets = [...listing.matchAll(SOCKET)]
    .map(([, protocol, state, unread, unsent, address = "", port, details = ""]) => ({
      kind: `${protocol} ${state}`,
      address,
      port,
      isBusy: unread !== "0" || unsent !== "0" || mayAwaitResponse(details),
    }))
    .filter(({ address }) => !/^(127\.|\[::1\]|\[::ffff:127\.)/.test(address));
  const ports = new Set(sockets.filter(({ kind }) => kind === "tcp LISTEN").map(({ port }) => port));
  // Mesos' executor listens in the task's network too, and the agent stays connected to it. Of several such ports, any may be the task's.
  const random = [...ports].filter((port) => Number(port) >= FIRST_RANDOM_PORT);
  if (random.length === 1) ports.delete(random[0]);
  const clients = sockets.filter(({ kind, port }) => kind !== "tcp LISTEN" && ports.has(port));
  if (onlyBusy) return clients.some(({ isBusy }) => isBusy);
  return clients.length > 0 || sockets.some(({ kind }) => kind === "udp UNCONN");
}

/** Whether the client was the last to send data, or the task has just sent some. `ss` leaves out figures that are 0. */
function mayAwaitResponse(details: string): boolean {
  const figure = (name: string): number => Number(new RegExp(` ${name}:(\\d+)`).exec(details)?.[1] ?? 0);
  const hasClientSentLast = figure("data_segs_out") === 0 || figure("lastrcv") < figure("lastsnd");
  return figure("lastsnd") < QUIET_MS || (figure("data_segs_in") > 0 && hasClientSentLast);
}
