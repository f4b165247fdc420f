/**
 * The rules of nftables for one container, in one line. Its agent loads them in the container's network, and first defines:
 *
 * - `$agent` and `$agent_mac`: its own address, and that of its bridge.
 * - `$node_macs`: the addresses of all nodes' bridges. No task can send from these, as none has `CAP_NET_RAW`.
 * - `$machines`: all known addresses of the cluster's machines, also of those that have just gone.
 * - `$weave`: the range of Weave's network.
 *
 * Of TCP, only the first packet is checked, so no change ends an open connection. Packets are dropped, not rejected: a rule that comes
 * late then only delays a connection.
 *
 * The fixed address of a service has been translated before these rules see a packet. If it leads to the same network, `oifname` is still
 * that of the first route, and not `lo`.
 *
 * @see https://www.netfilter.org/projects/nftables/manpage.html
 */
import { createHash } from "node:crypto";
import {
  APPLICATION_DNS,
  MESOS_AGENT_PORT,
  METRICS_PORT,
  RECORD_SERVERS,
  ROUTER_PORTS,
  WEAVE_INTERFACES,
} from "../../../lib/contracts/ports";
import { isOnHost, type Member } from "../../runtime/feed/network-tables";
import type { Addresses, HostPorts, Peers, Permissions } from "./permissions";

/** The sets in which the kernel notes what it refuses: connections to tasks, to machines, and from tasks. Agents read them by name. */
export const RECORDS = ["to_task", "to_machine", "from_task"] as const;
const RECORD = "type ipv4_addr . inet_proto . inet_service; flags dynamic, timeout; timeout 2m; size 16";

/** The first port that Linux gives to a program that asks for any, as Mesos' executor does. */
const FIRST_FREE_PORT = 32768;
/** Mesos gives executors 2 seconds to answer an agent that has restarted. */
const RECONNECT_SEC = 10;

/**
 * The bits that mark the packets of a task with `hostPorts`, and the one of them that is always set. Weave drops a packet with the bit
 * 0x20000 unless it is encrypted, and other programs use the bits around that one.
 *
 * @see https://github.com/weaveworks/weave/blob/v2.8.1/net/ipsec/ipsec.go
 */
const [MARK_BITS, ALWAYS_MARKED] = [0x7f003fff, 0x40000000];

/** Matches the packets that stay in the agent's own network: directly, and by a fixed address. */
const TO_AGENT = ['oifname "lo"', "ip daddr $agent"];

const NOT_NEW = [
  "tcp flags & (syn | ack) != syn accept",
  // A task that gets a used address must not inherit a tracked connection.
  "meta l4proto != tcp ct state established,related accept",
  // Errors, such as that a packet is too large.
  "icmp type != echo-request accept",
];

/** As in Docker, a connection fails at once. */
const NO_WAY_OUT = [
  // In a rehearsal, the task's own name server is not on `lo`.
  `ip daddr ${APPLICATION_DNS} meta l4proto { tcp, udp } th dport 53 accept`,
  "ip daddr != $weave meta l4proto tcp reject with tcp reset",
  "ip daddr != $weave drop",
  "meta nfproto ipv6 drop",
];

const TO_NAME_SERVERS = "ip daddr $machines meta l4proto { tcp, udp } th dport 53";

/** A name can carry data to the internet. The task's own name server has the names of services, and refuses all others at once. */
const NO_LOOKUPS = ["ip daddr $machines tcp dport 53 reject with tcp reset", `${TO_NAME_SERVERS} drop`];

/** The rules of a container, or an empty text if it needs none. */
export function rulesOf(member: Member, permissions: Permissions, addresses: Addresses): string {
  const onHost = isOnHost(member);
  const isAnyClosed = addresses.enforcing.length + addresses.protectedPorts.ports.length > 0;
  // Only the tasks that a visitor connects to check what it may do.
  const isFree = permissions.policy.mode === undefined && (!isAnyClosed || member.visits !== undefined);
  if (isFree && !onHost) return "";
  const chains = onHost ? onAgent(member, permissions, addresses) : onWeave(member, permissions, addresses);
  const table = `table inet ${tableOf(member.container)}`;
  const parts = [
    ...RECORDS.map((name) => `set ${name} { ${RECORD}; }`),
    `set reconnecting { type inet_proto; flags dynamic, timeout; timeout ${RECONNECT_SEC}s; size 4; }`,
    ...Object.entries(chains).map(
      ([name, rules]) => `chain ${name} { ${rules.map((one) => `${one}; `).join("")}}`,
    ),
  ];
  // A flush keeps the elements of sets. All of this takes effect at once.
  return `${table}; flush ${table}; ${table} { ${parts.join("; ")}; }`;
}

export const tableOf = (container: string): string => `cdktf_mesos_task_${container}`;

type Chains = Record<string, readonly string[]>;

const hook = (name: string, priority = -5): string => `type filter hook ${name} priority ${priority}`;

function onWeave(member: Member, permissions: Permissions, addresses: Addresses): Chains {
  const isEnforced = permissions.policy.mode === "enforce";
  // Weave gives tasks no addresses of IPv6, but they have link-local ones.
  const noIpv6 = isEnforced ? ["meta nfproto ipv6 drop"] : [];
  const untracked = {
    // The names of applications need tracked connections on `lo`. The rules for fixed addresses come first, and have all tracked.
    untracked_in: [hook("prerouting", -300), 'iifname != "lo" meta l4proto tcp notrack'],
    untracked_out: [hook("output", -300), 'oifname != "lo" meta l4proto tcp notrack'],
  };
  const output = [hook("output"), ...NOT_NEW, 'oifname "lo" accept', `ip daddr ${member.address} accept`];
  if (permissions.policy.mode === undefined)
    return { ...untracked, leaving: [...output, ...unprotected(member, permissions, addresses)] };
  return {
    ...untracked,
    arriving: [
      ...[hook("input"), ...NOT_NEW, 'iifname "lo" accept', ...noIpv6],
      noteReconnect("ether saddr $agent_mac", member, permissions),
      ...arriving(permissions),
    ],
    leaving: [
      ...[...output, ...noIpv6],
      ...declared(member, permissions, addresses),
      ...elsewhere(permissions, addresses),
    ],
  };
}

/**
 * The rules are in the agent's own network, and know the container by its control group. Other tasks take its packets for those of the
 * agent, so it gets rules even if it is not protected itself.
 */
function onAgent(member: Member, permissions: Permissions, addresses: Addresses): Chains {
  const { mode } = permissions.policy;
  const isOwn = `socket cgroupv2 level 2 "mesos/${member.container}"`;
  // A task can send from a port that another program of the agent has just used, and would inherit its tracked flow.
  const localUdp = TO_AGENT.map((to) => `${to} meta l4proto udp ct direction original ${isOwn} goto leaving`);
  const checkOwn = [...localUdp, ...NOT_NEW, `${isOwn} jump leaving`];
  if (mode === undefined) {
    const leaving = unprotected(member, permissions, addresses);
    return { leaving, arriving: [], input: [], output: [hook("output"), ...checkOwn] };
  }
  const mark = markOf(member);
  const refuseLocal = [record("to_machine", "daddr"), ...(mode === "enforce" ? ["drop"] : [])];
  return {
    leaving: [
      ...declared(member, permissions, addresses),
      'oifname "lo" th dport 53 accept',
      // Only the hook `input` knows who listens there.
      `oifname "lo" meta mark set ${mark} accept`,
      ...(mode === "enforce" ? ['oifname "weave" meta nfproto ipv6 drop'] : []),
      ...elsewhere(permissions, addresses),
    ],
    arriving: [
      noteReconnect('iifname "lo"', member, permissions),
      // The cluster's firewall decides who reaches a host port from other networks.
      `iifname != ${WEAVE_INTERFACES} accept`,
      // Other agents do not know the address of this one's bridge, so their rules cannot close it.
      ...arriving(permissions, "ip daddr $agent "),
    ],
    input: [
      hook("input"),
      // dnsmasq lets other programs share its UDP port, so the task could answer the lookups of all others.
      `ip daddr { $agent, ${RECORD_SERVERS.join(", ")} } th dport 53 ${isOwn} drop`,
      `iifname "lo" meta mark ${mark} ${isOwn} accept`,
      // The match of a socket fails if nobody listens, as before a task is ready for its health check.
      ...refuseLocal.map((action) => `iifname "lo" meta mark ${mark} socket wildcard <= 1 ${action}`),
      ...[...NOT_NEW, `${isOwn} goto arriving`],
    ],
    output: [
      hook("output"),
      // Weave's fast data path wraps a packet in one to another machine, which passes here again and still belongs to the task.
      `meta mark & ${MARK_BITS} == ${mark} accept`,
      `oifname "weave" ${isOwn} meta mark set ${mark}`,
      `ip daddr $agent meta mark ${mark} meta mark set 0`,
      ...checkOwn,
    ],
  };
}

function markOf({ container }: Member): number {
  const hash = createHash("sha256").update(container).digest().readUInt32BE(0);
  return (hash & MARK_BITS) | ALWAYS_MARKED;
}

/** Nodes may connect to every port: for routes, for the executor, and for commands such as `connect`. */
function arriving({ policy, from }: Permissions, onlyAt = ""): string[] {
  return [
    ...["ether saddr $node_macs accept", ...allow("saddr", from)].map((rule) => `${onlyAt}${rule}`),
    `meta pkttype host ${record("from_task", "saddr")}`,
    ...(policy.mode === "enforce" ? ["drop"] : []),
  ];
}

/**
 * The executor shares the task's network, and is connected to its agent before the task starts. It connects again only when an agent
 * that has restarted calls it. So such a call opens the agent's port for a moment.
 */
function noteReconnect(fromAgent: string, { routed }: Member, { linked }: Permissions): string {
  // Stryker disable next-line ArrayDeclaration: a text in place of a missing list is no port
  const served = routed ?? [];
  const others = [...new Set([...served, ...linked])].filter((port) => port >= FIRST_FREE_PORT);
  const notOthers = others.length === 0 ? "" : ` tcp dport != { ${others.join(", ")} }`;
  return `${fromAgent} tcp dport >= ${FIRST_FREE_PORT}${notOthers} update @reconnecting { meta l4proto }`;
}

/** The connections that a task may open in the cluster. */
function declared(member: Member, { policy, to }: Permissions, addresses: Addresses): string[] {
  const { mode, access } = policy;
  const executor = `ip daddr $agent tcp dport ${MESOS_AGENT_PORT} meta skuid 0`;
  const opened = {
    routes: `ip daddr $machines tcp dport { ${ROUTER_PORTS.map(({ port }) => port).join(", ")} } accept`,
    metrics: `ip daddr $agent tcp dport ${METRICS_PORT} accept`,
    machines: "ip daddr $machines accept",
  };
  return [
    ...allow("daddr", to),
    ...(policy.isOffline && !isOnHost(member) ? NO_LOOKUPS : [`${TO_NAME_SERVERS} accept`]),
    ...closedHostPorts(member, addresses),
    ...(access?.flatMap((name) => opened[name] ?? []) ?? []),
    `${executor} meta l4proto @reconnecting accept`,
    // Not recorded: the executor tries this while its agent is down.
    `${executor} ${mode === "enforce" ? "reject with tcp reset" : "accept"}`,
  ];
}

/**
 * The connections that a task without protection opens. Their other ends may take it for its agent, or for an ended task whose address it
 * has got.
 */
function unprotected(member: Member, { to }: Permissions, addresses: Addresses): string[] {
  const { reporting, enforcing } = addresses;
  return [
    ...allow("daddr", to),
    ...closedHostPorts(member, addresses),
    ...among("ip daddr", [...reporting, ...enforcing], record("to_task", "daddr")),
    ...among("ip daddr", enforcing, "drop"),
  ];
}

/** A task with `hostPorts` cannot tell the tasks of other agents from those agents, so the other end must check. */
function closedHostPorts(member: Member, { protectedPorts, enforcedPorts }: Addresses): string[] {
  if (protectedPorts.ports.length === 0) return [];
  const places = ["ip daddr $machines", ...(isOnHost(member) ? ['oifname "lo"'] : [])];
  const at = ({ ports, except }: HostPorts, action: string): string[] => {
    const others = except.length === 0 ? "" : `ip daddr . th dport != { ${except.join(", ")} } `;
    return places.flatMap((place) =>
      among(`${place} meta l4proto { tcp, udp } th dport`, ports, `${others}${action}`),
    );
  };
  return [
    ...TO_AGENT.flatMap((to) => among(`${to} th dport`, (member.hostPorts ?? []).map(String), "accept")),
    ...at(protectedPorts, record("to_machine", "daddr")),
    ...at(enforcedPorts, "drop"),
  ];
}

/** All other connections that it opens. Those that leave the cluster pass, unless it is offline. */
function elsewhere(permissions: Permissions, { open, reporting, enforcing }: Addresses): string[] {
  const isEnforced = permissions.policy.mode === "enforce";
  return [
    `ip daddr $machines ${record("to_machine", "daddr")}`,
    `ip daddr $machines ${isEnforced ? "drop" : "accept"}`,
    ...(permissions.policy.isOffline ? NO_WAY_OUT : ["ip daddr != $weave accept"]),
    ...among("ip daddr", open, "accept"),
    record("to_task", "daddr"),
    ...(isEnforced
      ? [...among("ip daddr", reporting, "accept"), "ip daddr $weave drop"]
      : among("ip daddr", enforcing, "drop")),
  ];
}

function allow(side: "saddr" | "daddr", { ports, whole }: Peers): string[] {
  return [
    ...among(`ip ${side} . meta l4proto . th dport`, ports, "accept"),
    ...among(`ip ${side}`, whole, "accept"),
  ];
}

/** nftables has no empty sets without a name. */
function among(key: string, elements: readonly string[], action: string): string[] {
  return elements.length === 0 ? [] : [`${key} { ${elements.join(", ")} } ${action}`];
}

/** It is a rule of its own, because a full set ends the rule. */
function record(set: (typeof RECORDS)[number], side: "saddr" | "daddr"): string {
  return `meta l4proto { tcp, udp } update @${set} { ip ${side} . meta l4proto . th dport }`;
}
