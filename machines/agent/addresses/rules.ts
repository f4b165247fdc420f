/**
 * The rules of nftables that translate fixed addresses in one network. They use nothing that nftables 1.0.2 lacks.
 *
 * The map `target_N` has the Nth target of each service. The rules try the maps from the last to the first, each with the chance 1/N, and
 * go on if a service is not in one. So all targets are equally likely, the rules do not grow with the services, and a change only
 * replaces elements.
 *
 * @see https://www.netfilter.org/projects/nftables/manpage.html
 */
import { ADDRESS_RANGE } from "../../../lib/contracts/address-format";
import type { ServiceAddress } from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";
import { isInReplicaRange } from "./replica-addresses";

/** By the name of a service, or by the address of a replica. */
export type Services = Rows<ServiceAddress>;

/** The table of nftables that translates fixed addresses. */
export const TABLE_NAME = "cdktf_mesos_addresses";
const TABLE = `ip ${TABLE_NAME}`;

/** Removes the table, if there is one. */
export const NO_RULES = `table ${TABLE}\ndelete table ${TABLE}\n`;

/** The number of maps. It is a power of two, so that it seldom changes. */
function depthOf(services: Services): number {
  let depth = 4;
  for (const { targets } of services.values()) while (depth < targets.length) depth *= 2;
  return depth;
}

/** Replaces all rules at once. Open connections keep their replicas. */
export function allRules(services: Services, network: "agent" | "container"): string {
  const numbers = Array.from({ length: depthOf(services) }, (_, index) => index + 1).reverse();
  // The owner of a host may use parts of the range on other links.
  const outward = network === "agent" ? 'oifname "weave"' : 'oifname != "lo"';
  const toOurs = (action: string): string[] =>
    [ADDRESS_RANGE, "@replicas"].map((some) => `ip daddr ${some} ${outward} ${action}`);
  const lines = [
    "set replicas { type ipv4_addr; }",
    ...numbers.map((number) => `map target_${number} { type ipv4_addr : ipv4_addr; }`),
    chain(
      "choose",
      numbers.map((n) => `${n === 1 ? "" : `numgen random mod ${n} 0 `}dnat to ip daddr map @target_${n}`),
    ),
    chain("translate", ["type nat hook output priority -100", ...toOurs("goto choose")]),
    chain("refuse", [
      "type filter hook output priority -90",
      ...toOurs("meta l4proto tcp reject with tcp reset"),
      ...toOurs("reject"),
      // A packet that comes too late is not translated back, and its answer would reset the connection:
      // https://github.com/moby/libnetwork/issues/1090
      `${outward} tcp flags == rst ct state invalid drop`,
    ]),
    ...(network === "agent" ? [] : ["prerouting", "output"].map(tracking)),
  ];
  return `${NO_RULES}table ${TABLE} {\n${lines.join("\n")}\n}\n${changedElements(new Map(), services)}`;
}

/**
 * Translation needs tracked connections, and the rules of protection turn tracking off. But `notrack` leaves a packet alone that has a
 * zone, even the default one: see `nft_notrack_eval` in Linux's net/netfilter/nft_ct.c.
 */
function tracking(hook: string): string {
  return chain(`track_${hook}`, [`type filter hook ${hook} priority -310`, "meta l4proto tcp ct zone set 0"]);
}

function chain(name: string, rules: readonly string[]): string {
  return `chain ${name} { ${rules.join("; ")}; }`;
}

/** The commands for a network that has the earlier rules. Empty if there is nothing to do, and undefined if it needs `allRules`. */
export function changedRules(before: Services, after: Services): string | undefined {
  return depthOf(before) === depthOf(after) ? changedElements(before, after) : undefined;
}

function changedElements(before: Services, after: Services): string {
  const commands = (verb: "add" | "delete", own: Services, other: Services): string => {
    const maps: string[][] = [];
    for (const [name, { address, targets }] of own) {
      const same = other.get(name);
      targets.forEach((target, index) => {
        if (same?.address === address && same.targets[index] === target) return;
        (maps[index] ??= []).push(verb === "add" ? `${address} : ${target}` : address);
      });
    }
    const replicas = [...own.keys()].filter((key) => isInReplicaRange(key) && !other.has(key));
    return maps
      .map((all, index) => `${verb} element ${TABLE} target_${index + 1} { ${all.join(", ")} }\n`)
      .concat(replicas.map((address) => `${verb} element ${TABLE} replicas { ${address} }\n`))
      .join("");
  };
  return commands("delete", before, after) + commands("add", after, before);
}
