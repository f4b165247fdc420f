/** Finds the networks that gain access to the ports of a live cluster. */
import type { ClusterSummary } from "../../../client/stacks/template";
import type { Values } from "../../../client/terraform/plan";
import { type Change, triggersOf } from "./changes";

/** A port like `tcp 80`, and a network that may connect to it. */
interface Opening {
  readonly port: string;
  readonly network: string;
}

const EVERYONE = ["0.0.0.0/0", "::/0"];
const UNKNOWN = "networks that are known only during the deploy";

/** From `lib/mesos/cluster/hosts/host-setup.ts`. */
const HOST_FIREWALL = /^null_resource\.\S+_Firewall_[0-9A-F]{8}$/;

/** Lines that say who may connect afterwards. A first deploy has none. */
export function openingLines(changes: readonly Change[], clusters: readonly ClusterSummary[]): string[] {
  return [...onAws(changes), ...clusters.flatMap((cluster) => onHosts(changes, cluster))];
}

function onAws(changes: readonly Change[]): string[] {
  const rules = changes.filter(({ type }) => type === "aws_vpc_security_group_ingress_rule");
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
function onHosts(changes: readonly Change[], { name, open = [], lacksFirewall }: ClusterSummary): string[] {
  const hasNewRules = changes.some((change) => {
    if (change.cluster !== name || !HOST_FIREWALL.test(change.address)) return false;
    const [old, now] = triggersOf(change);
    return change.action === "replace" && old.rules !== now.rules;
  });
  if (!hasNewRules) return [];
  if (lacksFirewall)
    return [
      `${name} has no firewall afterwards; EVERYONE can connect to the ports that no other firewall closes`,
    ];
  const openings = open.flatMap(({ port, cidrs }) =>
    [cidrs]
      .flat()
      .map(String)
      .map((cidr) => ({ port: `tcp ${port}`, network: cidr.includes("${") ? UNKNOWN : cidr })),
  );
  return grouped(openings).map(
    ([ports, networks]) => `the firewall of ${name} changes; afterwards ${networks} can connect to ${ports}`,
  );
}

/** Joins the ports that have the same networks. */
function grouped(openings: readonly Opening[]): (readonly [ports: string, networks: string])[] {
  const byPort = new Map<string, Set<string>>();
  for (const { port, network } of openings) {
    const shown = EVERYONE.includes(network) ? `EVERYONE (${network})` : network;
    byPort.set(port, (byPort.get(port) ?? new Set<string>()).add(shown));
  }
  const byNetworks = new Map<string, string[]>();
  for (const [port, networks] of byPort) {
    const text = [...networks].join(", ");
    byNetworks.set(text, [...(byNetworks.get(text) ?? []), port]);
  }
  return [...byNetworks].map(([networks, ports]) => [ports.join(", "), networks]);
}
