/** The ways from outside to the tasks of a cluster, from its table of exposure. */
import type { SharedWay, Way } from "../../../lib/contracts/exposure";
import { networksText, ownerOf, visitorsText, wayText } from "../../../lib/contracts/exposure-text";
import type { Cluster } from "../clusters";
import { networksOf } from "./rules";
import type { Answer, Target } from "./task-question";

/** The other end of a way, as `--from` names it. */
export const OUTSIDE = "outside";

/** `lib/mesos/cluster/hosts/host-firewall.ts` accepts these from any address. */
const OF_HOSTS = "hosts: SSH, ping, DHCP and, with several hosts, Weave: open to EVERYONE";

/** A heading, and a sorted line for each way to a cluster or to one of its tasks. No lines if there is no way. */
export function wayLines({ name, ways, sharedWays, hasOwnHosts }: Cluster, to?: string): string[] {
  const chosen = to === undefined ? [...ways, ...sharedWays] : ways.filter(({ task }) => task === to);
  const lines = [...chosen.map(wayLine), ...(hasOwnHosts && to === undefined ? [OF_HOSTS] : [])];
  return lines.length === 0 ? [] : [`cluster ${name}: the ways from outside`, ...lines.sort()];
}

/** An answer for each way to the port of a task, or to any of its ports. */
export function answersFromOutside({ ways }: Cluster, { name, protocol, port }: Target): Answer[] {
  const found = ways.filter(
    (way) =>
      way.task === name && (port === undefined || (way.protocol === protocol && way.taskPort === port)),
  );
  const none = `${name}: no route, published port or host port leads to ${port === undefined ? "it" : `its port ${protocol} ${port}`}`;
  if (found.length === 0) return [{ outcome: "dropped", lines: [none] }];
  return found.map((way) => ({
    outcome: visitorsText(way) === undefined ? "dropped" : "allowed",
    lines: [wayLine(way)],
  }));
}

function wayLine(way: Way | SharedWay): string {
  const visitors = visitorsText(way, (cidrs) => networksText(cidrs.flatMap((one) => networksOf(one))));
  return `${ownerOf(way)}: ${wayText(way)}: ${visitors ?? "closed"}`;
}
