/** Published ports, and the rules of nftables by which the kernel forwards them: https://www.netfilter.org/projects/nftables/manpage.html */
import { DNS_PORT, ROUTER_PORTS, WEAVE_INTERFACES } from "../../../lib/contracts/ports";
import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { DeclaredPort } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";
import type { RouterSettings, Service } from "../../runtime/router/routes";
import { refusalsAt } from "./port-refusals";

export interface ForwardedPort extends DeclaredPort {
  readonly task: string;
  /** `ADDRESS:PORT` of each replica that gets new connections. */
  readonly targets: readonly string[];
  /** The port at which its packets arrive. */
  readonly agentPort: number;
}

export const TABLE = "cdktf_mesos";
/** The label of our connections. Unlike a mark, it is one bit, which other programs leave alone. */
const OWN = 97;
/** The label of connections from tasks to a proxy that has the ports of the routers. */
const FROM_TASK = 98;
const FROM_WEAVE = `iifname ${WEAVE_INTERFACES}`;

export function forwardedPorts(
  services: readonly Service[],
  replicas: Rows<string>,
  { dnsPort = DNS_PORT }: RouterSettings,
): ForwardedPort[] {
  const found = new Map<string, ForwardedPort>();
  for (const { task, ports = [] } of services) {
    const declared = new Set(ports.map(taskPortOf));
    for (const one of ports) {
      const key = `${String(one.port).padStart(5)} ${one.protocol}`;
      // Two tasks have the same port only during the deploy that moves it.
      if (found.has(key)) continue;
      const targets = targetsOf(one, declared, replicas.get(task) ?? "");
      found.set(key, { ...one, task, targets, agentPort: one.port === DNS_PORT ? dnsPort : one.port });
    }
  }
  return [...found.keys()].sort().map((key) => found.get(key) as ForwardedPort);
}

function taskPortOf({ protocol, taskPort }: DeclaredPort): string {
  return `${protocol}/${taskPort}`;
}

/** While an update changes one port of a task, each replica gets connections at its own. */
function targetsOf(port: DeclaredPort, declared: ReadonlySet<string>, replicas: string): string[] {
  return replicas.split("\n").flatMap((line) => {
    const [, address, list = ""] = line.split(" ");
    const own = list.split(",");
    if (own.includes(taskPortOf(port))) return `${address}:${port.taskPort}`;
    const [only, ...others] = own.filter((one) => one.startsWith(port.protocol) && !declared.has(one));
    return only === undefined || others.length > 0 ? [] : `${address}:${only.split("/")[1]}`;
  });
}

/**
 * Leaves the ports that preserve the client's address only the replicas on this agent. Any other would answer through its own agent.
 *
 * @param local the addresses of this agent's containers
 */
export function withLocalTargets(ports: readonly ForwardedPort[], local: readonly string[]): ForwardedPort[] {
  const isLocal = (target: string) => local.some((address) => target.startsWith(`${address}:`));
  return ports.map((one) => (one.keepClientAddress ? { ...one, targets: one.targets.filter(isLocal) } : one));
}

/**
 * The kernel changes all rules at once, and remembers the replica of each open connection.
 *
 * @param traffic the blocks and the maintenance that apply now
 */
export function portRules(
  ports: readonly ForwardedPort[],
  masters: readonly string[] = [],
  traffic: readonly TrafficRule[] = [],
): string {
  const refusals = refusalsAt(ports, traffic);
  const web = ports.filter(({ port }) => ROUTER_PORTS.some((one) => one.port === port));
  return [
    `table ip ${TABLE}`,
    `flush table ip ${TABLE}`,
    `table ip ${TABLE} {`,
    chain("arriving", "nat hook prerouting priority -110", [
      "fib daddr type != local accept",
      // Masters query the router for its state.
      ...(web.length > 0 ? masters : []).map((master) => `ip saddr ${master} tcp dport 80 accept`),
      ...web.flatMap(fromTasks),
      // Tasks still reach the agent itself, which answers their DNS queries on port 53.
      `${FROM_WEAVE} accept`,
      ...ports.flatMap(arriving),
    ]),
    chain("leaving", "nat hook postrouting priority 90", [
      ...ports.filter((one) => one.keepClientAddress).map(preservingAddress),
      // The response must come back through this agent.
      ...[OWN, FROM_TASK].map((label) => `ct label ${label} masquerade`),
    ]),
    "chain refusing {\nmeta l4proto tcp reject with tcp reset\ndrop\n}",
    ...refusals.map(({ clients }, index) => `chain clients${index} {\n${clients} goto refusing\n}`),
    // Each packet comes by, so this also ends open connections: of a refused client, and of a port or a network that was removed.
    chain("passing", "filter hook forward priority -10", [
      `ct label & ${OWN} != ${OWN} accept`,
      ...refusals.flatMap((refusal, index) =>
        refusal.ports.map((one) => `${connectionsTo(one)} jump clients${index}`),
      ),
      ...ports.map((one) => `${connectionsTo(one)} ct original ip saddr { ${one.cidrs.join(", ")} } accept`),
      "goto refusing",
    ]),
    chain("late", "filter hook input priority -10", [
      "ct state new,established,related,untracked accept",
      ...ports.flatMap(late),
    ]),
    "}\n",
  ].join("\n");
}

function chain(name: string, hook: string, rules: readonly string[]): string {
  return [`chain ${name} { type ${hook};`, ...rules, "}"].join("\n");
}

/** Without a replica, packets are dropped: a client repeats them, and so gets through as soon as there is one. */
function arriving({ protocol, agentPort, cidrs, targets }: ForwardedPort): string[] {
  return [
    `ip saddr != { ${cidrs.join(", ")} } accept`,
    `ct label set ${OWN}`,
    ...roundRobin(targets),
    "drop",
  ].map((rule) => `${protocol} dport ${agentPort} ${rule}`);
}

function roundRobin(targets: readonly string[]): string[] {
  return targets.map((target, index) => `numgen inc mod ${targets.length - index} 0 dnat to ${target}`);
}

/** Tasks may call their own public URL, as they may with routes. */
function fromTasks({ protocol, port, targets }: ForwardedPort): string[] {
  return roundRobin(targets).map(
    (rule) => `${FROM_WEAVE} ${protocol} dport ${port} ct label set ${FROM_TASK} ${rule}`,
  );
}

/**
 * Weave masquerades every packet that enters its network: see `exposeNAT` in its net/expose.go. Only the first translation of a
 * connection counts, so one that changes nothing prevents that.
 */
function preservingAddress(port: ForwardedPort): string {
  return `ct label ${OWN} ${connectionsTo(port)} snat to ip saddr`;
}

function connectionsTo({ protocol, agentPort }: ForwardedPort): string {
  return `ct protocol ${protocol} ct original proto-dst ${agentPort}`;
}

/** A late packet is not forwarded, and the agent would answer it with a reset: https://github.com/moby/libnetwork/issues/1090 */
function late({ protocol, agentPort, taskPort }: ForwardedPort): string[] {
  return protocol === "tcp"
    ? [`tcp dport ${agentPort} drop`, `${FROM_WEAVE} tcp sport ${taskPort} drop`]
    : [];
}

/**
 * The options of conntrack that select the flows of published ports whose replica no longer serves.
 *
 * @param flows the output of `conntrack --dump`
 * @param addresses the output of `ip -oneline -4 address`
 */
export function staleFlows(ports: readonly ForwardedPort[], flows: string, addresses: string): string[][] {
  const own = new Set(
    [...addresses.matchAll(/^\S+ (?!lo |weave )\S+ +inet ([\d.]+)/gm)].map(([, address]) => address),
  );
  const serving = new Map(ports.map((one) => [`${one.protocol} ${one.agentPort}`, new Set(one.targets)]));
  // The request comes first, and then the response.
  const flow = /^(\w+) .*? dst=(\S+) sport=\d+ dport=(\d+) .*?src=(\S+) dst=\S+ sport=(\d+)/gm;
  const stale = new Set<string>();
  for (const [, protocol, agent, port, replica, taskPort] of flows.matchAll(flow)) {
    const targets = serving.get(`${protocol} ${port}`);
    if (!own.has(agent) || targets === undefined || targets.has(`${replica}:${taskPort}`)) continue;
    const ends = `--orig-dst ${agent} --orig-port-dst ${port} --reply-src ${replica} --reply-port-src ${taskPort}`;
    stale.add(`--proto ${protocol} ${ends}${protocol === "tcp" ? " --state SYN_SENT" : ""}`);
  }
  return [...stale].map((options) => options.split(" "));
}
