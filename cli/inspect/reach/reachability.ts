import { type Party, partiesOf, speaksOf } from "./parties";
import { isEverywhere, isPrivate } from "./ranges";
import { type Rule, rulesOf } from "./rules";
import type { Template } from "../../../client/stacks/template";
import { commonTraffic, coversTraffic, type Traffic, trafficText } from "./traffic";

/** A path by which one end can open connections to another. */
export interface Reach {
  /** Name of a security group, a range, variables that contain ranges, `internet`, or `vpc` for everything in the VPC. */
  readonly from: string;
  readonly to: string;
  /** Whether the packets go over the internet or stay in the VPC. */
  readonly over: "internet" | "vpc";
  /** The end that is not a security group, if there is one. */
  readonly outside?: "from" | "to";
  readonly traffic: Traffic;
  /** Descriptions of the rules that let the packets in, or out if the other end is not in the stack. */
  readonly why: readonly string[];
}

/**
 * Finds out who can reach whom in a synthesized stack, from its security groups, routes and public addresses.
 *
 * A machine reaches another one if both its outbound rules and the other's inbound rules allow it. Anything that the stack does not
 * define, like the routes of an imported subnet, counts as open. The programs that listen on the machines are not considered.
 *
 * @throws Error if a resource uses security groups in a way that is not known here
 */
export function reachability(template: Template): Reach[] {
  const rules = rulesOf(template);
  const parties = partiesOf(template, rules);
  const between = parties.flatMap((from) => parties.flatMap((to) => reachBetween(rules, from, to)));
  const outside = parties.flatMap((party) =>
    rulesOfParty(rules, party).flatMap((rule) => reachOutside(rule, party)),
  );
  return withoutCovered([...between, ...outside]).sort((a, b) => (reachText(a) < reachText(b) ? -1 : 1));
}

/** `demo-masters > demo-agents: tcp 5051`, or `internet > demo-agents: tcp 80 over the internet` */
export function reachText({ from, to, over, traffic }: Reach): string {
  return `${from} > ${to}: ${trafficText(traffic)}${over === "vpc" ? "" : " over the internet"}`;
}

function reachBetween(rules: readonly Rule[], from: Party, to: Party): Reach[] {
  const [lettingOut, lettingIn] = [permissions(rules, from, "out", to), permissions(rules, to, "in", from)];
  if (!from.isOurs && !to.isOurs) return [];
  return lettingOut.flatMap((out) =>
    lettingIn.flatMap((into) => {
      const traffic = commonTraffic(out.traffic, into.traffic);
      const why = [into.why ?? out.why].flatMap((text) => text ?? []);
      return traffic === undefined ? [] : [{ from: from.name, to: to.name, over: "vpc", traffic, why }];
    }),
  );
}

/** Traffic that the rules of a party allow with another one. Groups outside the template count as allowing everything. */
function permissions(
  rules: readonly Rule[],
  party: Party,
  direction: Rule["direction"],
  peer: Party,
): Pick<Rule, "traffic" | "why">[] {
  if (!party.isOurs) return [{ traffic: { protocol: "all", first: 0, last: 65_535 } }];
  return rulesOfParty(rules, party).filter((rule) => rule.direction === direction && speaksOf(rule, peer));
}

function rulesOfParty(rules: readonly Rule[], { groups }: Party): Rule[] {
  return rules.filter(({ group }) => groups.includes(group));
}

function reachOutside({ direction, peer, traffic, why }: Rule, { name, hosts }: Party): Reach[] {
  if (peer.network === undefined) return [];
  const isLed =
    hosts.length === 0 || hosts.some((host) => (direction === "in" ? host.isPublic : host.hasWayOut));
  const over = isLed && !isPrivate(peer.network) ? "internet" : "vpc";
  const outside = isEverywhere(peer.network) ? over : peer.network;
  const ends =
    direction === "in"
      ? ({ from: outside, to: name, outside: "from" } as const)
      : ({ from: name, to: outside, outside: "to" } as const);
  return [{ ...ends, over, traffic, why: why === undefined ? [] : [why] }];
}

/** Removes duplicates, and entries that a wider one covers. The remaining ones get the reasons of those they cover. */
function withoutCovered(reaches: readonly Reach[]): Reach[] {
  const isSameWay = (a: Reach, b: Reach) => a.from === b.from && a.to === b.to && a.over === b.over;
  const covers = (a: Reach, b: Reach) => isSameWay(a, b) && coversTraffic(a.traffic, b.traffic);
  return reaches
    .filter(
      (one, at) => !reaches.some((other, index) => covers(other, one) && (!covers(one, other) || index < at)),
    )
    .map((one) => ({
      ...one,
      why: [...new Set(reaches.filter((other) => covers(one, other)).flatMap(({ why }) => why))],
    }));
}
