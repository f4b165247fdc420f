/** Finds changes to the firewall of a live cluster. On AWS, they include rules that lead to no task, such as those for SSH. */
import { networksText, wayText } from "../../../lib/contracts/exposure-text";
import type { ClusterSummary } from "../../../lib/contracts/summary-format";
import type { Values } from "../../../client/terraform/plan";
import { type Change, triggersOf } from "./changes";
import { openWays } from "./exposure";

/** A port like `tcp 80`, and a network that may connect to it. */
interface Opening {
  readonly port: string;
  readonly network: string;
}

/** From `lib/cluster/hosts/host-setup.ts`. */
const HOST_FIREWALL = /^null_resource\.\S+_Firewall_[0-9A-F]{8}$/;

/** Lines that say who may connect afterwards. A first deploy has none. */
export function openingLines(changes: readonly Change[], clusters: readonly ClusterSummary[]): string[] {
  return [...onAws(changes), ...clusters.flatMap((cluster) => onHosts(changes, cluster))];
}

function onAws(changes: readonly Change[]): string[] {
  const rules = changes.filter(
    ({ type, planned }) => type === "aws_vpc_security_group_ingress_rule" && planned.deposed === undefined,
  );
  const keyOf = (rule: Values): string => JSON.stringify([rule.security_group_id, openingOf(rule)]);
  const old = new Set(rules.flatMap(({ before }) => (before ? keyOf(before) : [])));
  if (old.size === 0) return [];
  const added = rules.flatMap(({ after }) =>
    after && !old.has(keyOf(after)) ? (openingOf(after) ?? []) : [],
  );
  return grouped(added).map(([ports, networks]) => `new rules let ${networks} connect to ${ports}`);
}

/** Undefined for a rule that names a security group. */
function openingOf(rule: Values): Opening | undefined {
  const network = rule.cidr_ipv4 ?? rule.cidr_ipv6;
  if (typeof network !== "string") return undefined;
  const range = [...new Set([rule.from_port, rule.to_port])].join("-");
  return { network, port: rule.ip_protocol === "-1" ? "all ports" : `${String(rule.ip_protocol)} ${range}` };
}

/** The state has only a hash of the old rules, so this lists all that the new ones open. */
function onHosts(changes: readonly Change[], cluster: ClusterSummary): string[] {
  const { name } = cluster;
  const hasNewRules = changes.some((change) => {
    if (change.cluster !== name || !HOST_FIREWALL.test(change.address)) return false;
    const [old, now] = triggersOf(change);
    return change.action === "replace" && old.rules !== now.rules;
  });
  if (!hasNewRules) return [];
  return openWays(changes, cluster)
    .filter(({ way }) => !("task" in way) && way.kind !== "route")
    .map(({ way, visitors }) => `the firewall of ${name} changes; afterwards, ${wayText(way)}: ${visitors}`);
}

/** Joins the ports that have the same networks. */
function grouped(openings: readonly Opening[]): (readonly [ports: string, networks: string])[] {
  const byPort = [...Map.groupBy(openings, ({ port }) => port)];
  const byNetworks = Map.groupBy(byPort, ([, same]) => networksText(same.map(({ network }) => network)));
  return [...byNetworks].map(([networks, ports]) => [ports.map(([port]) => port).join(", "), networks]);
}
