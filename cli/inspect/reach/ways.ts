/** The ways from outside to the tasks of a cluster, from its table of exposure. */
import type { SharedWay, Way } from "../../../lib/contracts/exposure";
import { remarksOn } from "../../../lib/contracts/exposure-remarks";
import { networksText, ownerOf, visitorsText, wayText } from "../../../lib/contracts/exposure-text";
import type { Cluster } from "../clusters";
import { networksOf } from "./rules";
import type { PortResult, Target } from "./task-question";

/** The other end of a way, as `--from` names it. */
export const OUTSIDE = "outside";

/** `lib/cluster/hosts/host-firewall.ts` accepts these from any address. */
const OF_HOSTS = "hosts: SSH, ping, DHCP and, with several hosts, Weave: open to EVERYONE";

/** A heading, and a sorted line for each way to a cluster or to one of its tasks. No lines if there is no way. */
export function wayLines({ name, ways, sharedWays, hasOwnHosts }: Cluster, to?: string): string[] {
  const chosen = to === undefined ? [...ways, ...sharedWays] : ways.filter(({ task }) => task === to);
  const lines = [...chosen.map(lineAmong(ways)), ...(hasOwnHosts && to === undefined ? [OF_HOSTS] : [])];
  return lines.length === 0 ? [] : [`cluster ${name}: the ways from outside`, ...lines.sort()];
}

/** A result for each way to the port of a task, or to any of its ports. */
export function resultsFromOutside({ ways }: Cluster, { name, protocol, port }: Target): PortResult[] {
  const found = ways.filter(
    (way) =>
      way.task === name && (port === undefined || (way.protocol === protocol && way.taskPort === port)),
  );
  const none = `${name}: no route, published port or host port leads to ${port === undefined ? "it" : `its port ${protocol} ${port}`}`;
  const wayLine = lineAmong(ways);
  const suffix = protocol === "udp" ? "/udp" : "";
  const hints = ways
    .filter(
      (way) => way.task === name && way.protocol === protocol && port !== undefined && way.port === port,
    )
    .map((way) => `  ${wayLine(way)}; ask for it with --to ${name}:${way.taskPort}${suffix}`);
  if (found.length === 0) return [{ outcome: "dropped", lines: [none, ...hints] }];
  return found.map((way) => ({
    outcome: visitorsText(way) === undefined ? "dropped" : "allowed",
    lines: [wayLine(way)],
  }));
}

function lineAmong(ways: readonly Way[]): (way: Way | SharedWay) => string {
  const remarks = remarksOn(ways);
  const networks = (cidrs: readonly string[]) => networksText(cidrs.flatMap((one) => networksOf(one)));
  return (way) => {
    const visitors = visitorsText(way, networks);
    const state = visitors === undefined ? closedText(way) : visitors + (remarks.get(way as Way) ?? "");
    return `${ownerOf(way)}: ${wayText(way)}: ${state}`;
  };
}

function closedText({ ingress = [], guards: { cidrs = [] } }: Way | SharedWay): string {
  const admitted = ingress.flatMap((one) => one.cidrs);
  if (cidrs.length === 0 || admitted.length === 0) return "closed";
  const isIpv6 = (network: string) => network.includes(":");
  const lacking = cidrs.every(isIpv6) && !admitted.some(isIpv6) ? "no IPv6 network" : "none of them";
  return `closed, because it admits only ${networksText(cidrs)}, and router.cidrs has ${lacking}`;
}
