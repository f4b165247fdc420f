/** The kernel sends a flow to the same replica for as long as its packets come. This finds the flows whose replica has ended. */
import { ADDRESS_RANGE } from "../../../lib/contracts/address-format";
import type { ServiceAddress } from "../../runtime/feed/network-tables";
import { isInReplicaRange, REPLICA_RANGE } from "./replica-addresses";
import type { Services } from "./rules";

type CommandLine = readonly [string, ...string[]];

/** The command that lists the flows to these services. conntrack takes only one range. */
export function listFlows(services: Services): CommandLine {
  const list: CommandLine = ["conntrack", "--dump", "--family", "ipv4", "--orig-dst"];
  if (![...services.keys()].some(isInReplicaRange)) return [...list, ADDRESS_RANGE];
  return ["sh", "-c", `"$@" ${ADDRESS_RANGE} && exec "$@" ${REPLICA_RANGE}`, "sh", ...list];
}

/** Ends the sockets that a filter on standard input selects. Those that the replica has closed may have unread data, and stay. */
export const END_SOCKETS: CommandLine = [
  "ss",
  "--kill",
  "--tcp",
  "--numeric",
  "--filter=-",
  "state",
  "established",
];

/** The kernel takes filters of at most 64 KiB. */
const SOCKETS_PER_FILTER = 200;

/** The protocol, the state of TCP, the fixed address, both ports, and the replica. Connections that are closing end by themselves. */
const FLOW =
  /^(tcp|udp) +\d+ \d+ (?:(ESTABLISHED|SYN_SENT) )?src=\S+ dst=(\S+) sport=(\d+) dport=(\d+) .*?src=(\S+)/gm;

/** The replicas with which an open connection of TCP may stay, or any other flow. */
function allowedReplicas(service: ServiceAddress | undefined, isOpen: boolean): readonly string[] {
  const { targets = [], draining = [], stopping = [] } = service ?? {};
  return [...targets, ...draining, ...(isOpen ? stopping : [])];
}

/** Whether a change stops a replica, which can end any flow, or takes the open connections away from one. */
export function endsFlows(before: Services, after: Services, kind: "any" | "open"): boolean {
  return [...after].some(([name, service]) => {
    if (service === before.get(name)) return false;
    const allowed = new Set(allowedReplicas(service, kind === "open"));
    return allowedReplicas(before.get(name), kind === "open").some((replica) => !allowed.has(replica));
  });
}

export interface StaleFlows {
  /** For `END_SOCKETS`. A client that only waits for an answer would never notice that its replica's machine is gone. */
  readonly filters: readonly string[];
  /** The commands that make the kernel forget them. A datagram, or a connection that is not open yet, then gets another replica. */
  readonly deletions: readonly CommandLine[];
  /** Whether a connection stays only for the grace period of its replica. */
  readonly lingers: boolean;
}

/** @param listing the output of `listFlows` */
export function staleFlows(listing: string, services: Services): StaleFlows {
  if (!listing.includes("src=")) return { filters: [], deletions: [], lingers: false };
  const byAddress = new Map([...services.values()].map((one) => [one.address, one]));
  const isAllowed = new Map<string, boolean>();
  const sockets: string[] = [];
  let lingers = false;
  for (const [, protocol, state, address = "", ownPort, port, replica = ""] of listing.matchAll(FLOW)) {
    const [service, isOpen] = [byAddress.get(address), state === "ESTABLISHED"];
    if (service === undefined) continue;
    const options = `--proto ${protocol} --orig-dst ${address} --reply-src ${replica}${state ? ` --state ${state}` : ""}`;
    if (!isAllowed.has(options)) isAllowed.set(options, allowedReplicas(service, isOpen).includes(replica));
    if (isOpen && service.stopping?.includes(replica)) lingers = true;
    if (isOpen && !isAllowed.get(options)) sockets.push(`( dst ${address}:${port} and sport = :${ownPort} )`);
  }
  const filters: string[] = [];
  // `ss` reads lines of at most 1,023 characters.
  while (sockets.length > 0) filters.push(`${sockets.splice(-SOCKETS_PER_FILTER).join(" or\n")}\n`);
  const stale = [...isAllowed].filter(([, allowed]) => !allowed);
  return {
    filters,
    lingers,
    deletions: stale.map(([options]) => ["conntrack", "--delete", ...options.split(" ")]),
  };
}
