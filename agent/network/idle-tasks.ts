/** Finds the tasks of this agent that have no client, whether that came by a name, a fixed address or a published port. */
import type { Drain } from "../../launcher/feed/messages";
import { runInEach } from "../addresses/networks";
import type { Machine } from "../machine";

/** In the states that are left out, the client has got all data. */
const LIST_SOCKETS = "ss -Htun state all exclude time-wait exclude fin-wait-2".split(" ");

/** A task on the agent's own network never counts as idle, because the command fails for it. */
export async function idleTasks(machine: Machine, drains: readonly Drain[]): Promise<Drain[]> {
  const containers = new Set(drains.flatMap(({ container }) => container ?? []));
  const results = await runInEach(machine, [...containers], LIST_SOCKETS);
  const idle = results.filter(({ hasFailed, output }) => !hasFailed && !mayHaveClients(output));
  return drains.filter(({ container }) => idle.some(({ network }) => network === container));
}

/** The task's own connections to others do not count. Nothing shows whether a port of UDP has clients. */
function mayHaveClients(listing: string): boolean {
  const sockets = [...listing.matchAll(/^(tcp|udp) +(\S+) +\d+ +\d+ +(\S+):(\d+) /gm)]
    .map(([, protocol, state, address = "", port]) => ({ kind: `${protocol} ${state}`, address, port }))
    .filter(({ address }) => !/^(127\.|\[::1\]|\[::ffff:127\.)/.test(address));
  const ports = new Set(sockets.filter(({ kind }) => kind === "tcp LISTEN").map(({ port }) => port));
  return sockets.some(
    ({ kind, port }) => kind === "udp UNCONN" || (kind !== "tcp LISTEN" && ports.has(port)),
  );
}
