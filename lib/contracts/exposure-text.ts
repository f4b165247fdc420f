/** The words for the table of exposure, in plans, in the state and in `reach`. */
import {
  type Guards,
  type Ingress,
  type Requests,
  type SharedWay,
  UNKNOWN_NETWORKS,
  visitorsOf,
  type Way,
} from "./exposure";
import { sha256 } from "./hash";
import { routeKey } from "./router";

/** Takes the place of a task's name for a `SharedWay`. */
export const ALL_STACKS = "all stacks";

/** The words for the guard that a plan stresses when it goes. */
export const PASSWORD = "a password";

/** Finds a network larger than a /8 in a list, except the private `fc00::/7`. Terraform uses the same pattern. */
export const EVERYONE_PATTERN =
  "(?:^|[ ,])(?:[0-9]+[.][0-9.]+|(?:[0-9a-eA-E][0-9a-fA-F]*)?:[0-9a-fA-F:]*)/[0-7](?:,|$)";

/** Number of networks or routes that are named. A checksum stands for the others, so that their change shows too. */
const MOST_NAMED = 8;

const VIA: Readonly<Record<NonNullable<Ingress["via"]>, string>> = {
  "load balancer": " through a load balancer",
  "trusted proxy": " through a trusted proxy",
  "security group": " in the security group of the rule",
  "no firewall": " unless your own firewall closes it",
};

/** Whether a network is so large that it counts as everyone. */
export function isEveryone(network: string): boolean {
  return new RegExp(EVERYONE_PATTERN).test(network);
}

/** The name of a way's task. */
export function ownerOf(way: Way | SharedWay): string {
  return "task" in way ? way.task : ALL_STACKS;
}

/** The `routeKey` for the state, because a path may be a secret. The tag shows an edit, and its 8 bits are too few to find the path. */
export function hiddenText(requests: Requests): string {
  const { path, pathMatch = "" } = requests;
  return routeKey({ ...requests, path: path && `/(hidden ${sha256(pathMatch + path).slice(0, 2)})` });
}

/** Such as `route shop.example.com/admin to its port 8000`, where "its" means the task. */
export function wayText(way: Way | SharedWay, nameOf: (requests: Requests) => string = routeKey): string {
  if (!("task" in way)) {
    if (way.kind === "routers") return "ports 80 and 443 of the routers";
    if (way.kind === "route") return "default for routes without cidrs";
    return way.port === undefined ? "each host port" : `host port tcp ${way.port}`;
  }
  const { kind, requests, protocol, port, taskPort, proxy } = way;
  const entry = requests
    ? `route ${nameOf(requests)}`
    : `${kind === "proxy" ? "port" : kind} ${protocol} ${port}`;
  if (proxy !== undefined) return `${entry} through the proxy ${proxy} to its port ${taskPort}`;
  return port === taskPort ? entry : `${entry} to its port ${taskPort}`;
}

/**
 * Who can use a way, such as `open to 203.0.113.0/24, with a password`. Undefined if the firewall keeps it closed.
 *
 * @param networks gives the words for a list that may have Terraform values
 */
export function visitorsText(
  { ingress, guards }: Pick<Way, "ingress" | "guards">,
  networks: (cidrs: readonly string[]) => string = networksText,
): string | undefined {
  if (ingress === undefined) {
    const visitors = guards.cidrs
      ? `${networks(visitorsOf({ guards }))} if the cluster admits them`
      : "all that the cluster admits (maybe EVERYONE)";
    return `open to ${visitors}${guardsText(guards)}`;
  }
  const clauses = [...new Set(ingress.map(viaText))].sort().flatMap((via) => {
    const same = ingress.filter((one) => viaText(one) === via);
    if (same[0]?.via === "security group") return (guards.cidrs ? networks(guards.cidrs) : "machines") + via;
    const visitors = visitorsOf({ ingress: same, guards });
    return visitors.length === 0 ? [] : networks(visitors) + via;
  });
  return clauses.length === 0 ? undefined : `open to ${clauses.join(", and to ")}${guardsText(guards)}`;
}

/** Such as `EVERYONE (0.0.0.0/0, ::/0)`. The order of the list does not change it. */
export function networksText(cidrs: readonly string[]): string {
  const all = [...new Set(cidrs)].sort((a, b) => +isEveryone(b) - +isEveryone(a) || (a < b ? -1 : 1));
  const list = shortList(all);
  if (all.some(isEveryone)) return `EVERYONE (${list})`;
  return cidrs.includes(UNKNOWN_NETWORKS) ? `${list} (maybe EVERYONE)` : list;
}

/** The first entries of a list, with a checksum of the others. */
export function shortList(all: readonly string[]): string {
  const rest = all.slice(MOST_NAMED);
  const more =
    rest.length > 0 ? ` and ${rest.length} more with the checksum ${sha256(rest.join()).slice(0, 8)}` : "";
  return all.slice(0, MOST_NAMED).join(", ") + more;
}

function viaText({ via, name }: Ingress): string {
  return via === undefined ? "" : VIA[via] + (via === "security group" ? ` ${name}` : "");
}

function guardsText({ hasPassword, limits = [], hasUnreadRules }: Guards): string {
  const isWhole = limits.some(({ path, methods }) => (path ?? methods) === undefined);
  const guards = [
    ...(hasPassword ? [PASSWORD] : []),
    ...(limits.length === 0 ? [] : [isWhole ? "a rate limit" : "a rate limit on some requests"]),
    ...(hasUnreadRules ? ["any rules of the proxy"] : []),
  ];
  return guards.length === 0 ? "" : `, with ${guards.join(" and ")}`;
}
