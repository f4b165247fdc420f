import { Fn, Token } from "cdktf";
import { AGENT_PORTS } from "../../task/placement/host-ports";
import {
  FAST_PATH_PORT,
  MESOS_AGENT_PORT,
  METRICS_PORT,
  type OpenPort,
  PORT_RULES,
  type PortRule,
  type Role,
  ROUTER_PORTS,
  WEAVE_INTERFACES,
} from "../../contracts/ports";
import { byFamily } from "../../network/ipv6";
import type { RouterOptions } from "../../machine/setup/router-options";
import type { ClusterPort } from "../../access/routes/published-ports";

/** Number of the protocol by which agents share an address. */
export const VRRP = 112;

/** The cluster's own network. */
export interface HostNetwork {
  /** Range of the tasks' addresses. */
  readonly tasks: string;
  /** Range of the hosts' addresses. */
  readonly nodes: string;
  /** Whether it has only one host, whose Weave needs no open port. */
  readonly isAlone: boolean;
}

/** Weave drops unencrypted packets only if they come from its peers. This rule is the first, as a forged one may belong to a known flow. */
const ONLY_IPSEC = `udp dport ${FAST_PATH_PORT} meta ipsec missing drop`;

/** They are the same for both roles. */
const WEAVE_RULES = ownRules("masters").filter(isWeave);

const FROM_WEAVE = `iifname ${WEAVE_INTERFACES}`;

/** The ports of tasks with `hostPorts`. */
const HOST_PORTS = `tcp dport { ${AGENT_PORTS.map(rangeOf).join(", ")} }`;

/** Ports at which tasks reach agents: Mesos, to register their executors, DNS, and metrics. */
const FOR_TASKS = [
  `tcp dport ${MESOS_AGENT_PORT}`,
  "tcp dport 53",
  "udp dport 53",
  `tcp dport ${METRICS_PORT}`,
];

/**
 * Rules of nftables for hosts with these roles, made from the table of ports.
 *
 * Only Weave's ports are open to other networks, because all other traffic between nodes is on Weave's network. `$ssh_ports` is
 * defined by the script `firewall`.
 *
 * @see https://wiki.nftables.org/wiki-nftables/index.php/Quick_reference-nftables_in_10_minutes
 */
export function nftablesRules(
  roles: Role | readonly Role[],
  { tasks, nodes, isAlone }: HostNetwork,
  open: readonly OpenPort[],
  router?: RouterOptions,
): string {
  const isAgent = [roles].flat().includes("agents");
  const lines = [
    ONLY_IPSEC,
    "ct state established,related accept",
    'iifname "lo" accept',
    "meta l4proto { icmp, ipv6-icmp, igmp } accept",
    "udp dport { 68, 546 } accept",
    "tcp dport $ssh_ports accept",
    ...ownRules(roles)
      .filter((rule) => !isWeave(rule))
      .map((rule) => `${FROM_WEAVE} ip saddr ${nodes} ${match(rule)} accept`),
    // Weave listens on IPv6 too, but no peer uses that.
    ...(isAlone ? [] : WEAVE_RULES).map((rule) => `meta nfproto ipv4 ${match(rule)} accept`),
    ...(isAgent ? FOR_TASKS : []).map((port) => `${FROM_WEAVE} ip saddr ${tasks} ${port} accept`),
    ...(isAgent ? [tasks, nodes] : []).map((range) => `${FROM_WEAVE} ip saddr ${range} ${HOST_PORTS} accept`),
    ...(isAgent && router ? routerRules(router) : []),
    ...(isAgent ? open : []).flatMap(({ id, port, cidrs, why }) => [
      `# ${why}`,
      ...sources(cidrs).map((source) => `${source} tcp dport ${port} accept comment "${id}"`),
    ]),
  ];
  return inputTable("drop", lines);
}

/** Rules for hosts that their owner's firewall closes. They only keep strangers out of Weave's network. */
export function weaveOnlyRules(isAlone: boolean): string {
  // The owner's own VPN may need ESP.
  const closed = isAlone ? WEAVE_RULES.filter(({ ports }) => ports !== undefined) : [];
  return inputTable("accept", [ONLY_IPSEC, ...closed.map((rule) => `iifname != "lo" ${match(rule)} drop`)]);
}

function inputTable(policy: "accept" | "drop", lines: readonly string[]): string {
  const table = "table inet cdktf_mesos";
  const chain = [`type filter hook input priority filter; policy ${policy};`, ...lines];
  return [
    // an empty table first, so that there is always one to delete
    ...[table, `delete ${table}`, `${table} {`, "  chain input {"],
    ...chain.map((line) => `    ${line}`),
    ...["  }", "}", ""],
  ].join("\n");
}

/** Masters ask the routers, tasks may use routes, and agents agree on who has the shared address. */
function routerRules({ sharedAddress }: RouterOptions): string[] {
  return [
    `${FROM_WEAVE} tcp dport { ${ROUTER_PORTS.map(({ port }) => port).join(", ")} } accept`,
    ...(sharedAddress === undefined ? [] : [`meta l4proto ${VRRP} accept`]),
  ];
}

/** Ports and interfaces that an owner's own firewall must open on hosts of a role, for people. */
export function portsToOpen(
  role: Role,
  isAlone: boolean,
  open: readonly OpenPort[],
  router?: RouterOptions,
  published: readonly ClusterPort[] = [],
): string[] {
  const ofAll = [
    ...(isAlone ? [] : WEAVE_RULES).map(
      (rule) => `${portOf(rule)} from all hosts of the cluster: ${rule.why}`,
    ),
    "all traffic from and to the interface weave: machines and tasks talk to each other there",
  ];
  const ofAgents = [
    "forwarding from the interface weave, with its answers: tasks reach each other and other networks",
    ...open.map(({ port, cidrs, why }) => {
      const from = Token.isUnresolved(cidrs) ? "the networks you declare" : cidrs.join(", ");
      return `tcp ${port} from ${from}: ${why}`;
    }),
    ...published.map(
      ({ protocol, port, cidrs, why }) =>
        `${protocol} ${port} from ${cidrs.join(", ")}, which is forwarded to the interface weave (DNAT): ${why}`,
    ),
    ...(router?.sharedAddress === undefined
      ? []
      : [`protocol ${VRRP} (VRRP) from all agents: they agree on who has the shared address`]),
  ];
  return [...ofAll, ...(role === "agents" ? ofAgents : [])].map((line) => `${role}: ${line}`);
}

/** Ports that a node needs for itself, as `tcp/5050`. */
export function portsInUse(roles: Role | readonly Role[]): string {
  const own = ownRules(roles).flatMap(({ protocol, ports: [first, last] = [0, -1] }) =>
    Array.from({ length: last - first + 1 }, (_, index) => `${protocol}/${first + index}`),
  );
  return [...own, ...([roles].flat().includes("agents") ? ["tcp/53", "udp/53", "tcp/80"] : [])].join(" ");
}

/** Both roles have Weave's rules, which a host needs only once. */
function ownRules(roles: Role | readonly Role[]): PortRule[] {
  const rules = PORT_RULES.filter(({ to }) => [roles].flat().includes(to));
  return [...new Map(rules.map((rule) => [rule.id, rule])).values()];
}

function isWeave({ id }: PortRule): boolean {
  return id.startsWith("Weave");
}

function match({ protocol, ports }: PortRule): string {
  return ports ? `${protocol} dport ${rangeOf(ports)}` : `meta l4proto ${protocol}`;
}

function portOf({ protocol, ports }: PortRule): string {
  return ports ? `${protocol} ${rangeOf(ports)}` : `protocol ${protocol} (ESP)`;
}

/** A match for each family of these networks. */
function sources(cidrs: string[]): string[] {
  const { ipv4, ipv6 } = byFamily(cidrs);
  return [
    ...(ipv4.length > 0 ? [`ip saddr { ${listed(ipv4)} }`] : []),
    ...(ipv6.length > 0 ? [`ip6 saddr { ${listed(ipv6)} }`] : []),
  ];
}

function listed(cidrs: string[]): string {
  return Token.isUnresolved(cidrs) ? Fn.join(", ", cidrs) : cidrs.join(", ");
}

function rangeOf([first, last]: readonly [number, number]): string {
  return first === last ? `${first}` : `${first}-${last}`;
}
