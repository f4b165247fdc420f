import { Fn, Token } from "cdktf";
import { addressAt, type Cidr, parseNetwork } from "../../contracts/ipv4";
import {
  MESOS_AGENT_PORT,
  MESOS_MASTER_PORT,
  METRICS_PORT,
  type OpenPort,
  PORT_RULES,
  type PortRule,
} from "../../contracts/ports";
import { byFamily } from "../../network/ipv6";
import type { RouterOptions } from "../../machine/setup/router-options";
import type { ClusterPort } from "../../access/routes/published-ports";
import type { PlannedHost } from "./cluster-host";
import { VRRP } from "./host-firewall";
import type { HostPlan } from "./host-plan";

/** Traffic that the script `check-firewall` sends through a copy of a host's firewall. */
interface Traffic {
  /** The setup stops if something `needed` is blocked, or everything `published`. It only warns of the rest. */
  readonly need: "needed" | "published" | "wanted";
  /** To or from the host, on its own interfaces or on Weave's; from a task to other networks; from a task to a task; from outside to a task. */
  readonly way: "in" | "out" | "in-weave" | "out-weave" | "through" | "across-weave" | "to-task";
  /** `tcp`, `udp`, or a protocol's number. */
  readonly protocol: string;
  readonly port?: number;
  /** Hosts or networks at the other end. It is enough if the traffic passes with one of them. */
  readonly ends: string[];
  readonly purpose: string;
}

/** Number of other hosts whose addresses are tried. */
const TRIED_HOSTS = 5;

/** Weave's protocols. Without the last two, it takes a slower path. */
const WEAVE = [
  { protocol: "tcp", port: 6783, isNeeded: true },
  { protocol: "udp", port: 6783, isNeeded: true },
  { protocol: "udp", port: 6784, isNeeded: false },
  { protocol: "50", port: undefined, isNeeded: false },
] as const;

/** Text of the file with the traffic that the owner's firewall must allow on a host. */
export function hostTraffic(
  host: PlannedHost,
  plan: HostPlan,
  open: readonly OpenPort[],
  router?: RouterOptions,
  ports: readonly ClusterPort[] = [],
): string {
  // A task may have taken a port of the router. A rule that lets it in then says nothing about its forwarding.
  const own = open.filter(({ port }) => !ports.some((one) => one.port === port && one.protocol === "tcp"));
  const traffic = [
    ...(plan.masters.includes(host) ? masterTraffic(host, plan) : []),
    ...(plan.agents.includes(host)
      ? [
          ...trafficWithMasters(plan.masters.filter((master) => master !== host)),
          ...taskTraffic(plan),
          ...own.map(published),
          ...ports.map(forwarded),
          ...sharedAddress(host, plan, router),
        ]
      : []),
  ];
  return traffic.map(line).join("");
}

function line({ need, way, protocol, port, ends, purpose }: Traffic): string {
  const listed = Token.isUnresolved(ends) ? Fn.join(",", ends) : ends.join(",");
  const what = port === undefined ? `protocol ${protocol}` : `${protocol} ${port}`;
  // with the comma, an empty list is a field too
  return `${need} ${way} ${protocol} ${port ?? 0} ${listed}, ${what} ${purpose}\n`;
}

/** Each agent must reach the only master. With several, it may reach another one. */
function masterTraffic(host: PlannedHost, { masters, agents, taskRange }: HostPlan): Traffic[] {
  const others = masters.filter((master) => master !== host);
  const otherAgents = agents.filter((one) => one !== host);
  const peers = addresses([...new Set([...others, ...otherAgents])]);
  const [agent = others[0]] = otherAgents;
  const toTasks: Traffic = { ...onWeave("out-weave", 80, taskIn(taskRange), "tasks"), need: "wanted" };
  if (agent === undefined) return [toTasks];
  const served = ({ to, id, from }: PortRule) =>
    to === "masters" && !id.startsWith("Weave") && (from.includes("agents") || others.length > 0);
  return [
    ...(others.length === 0 ? peers.map((peer) => [peer]) : [peers]).flatMap((ends) =>
      weave("in", ends, `from ${ends.length === 1 ? ends.join() : "other hosts"}`, true),
    ),
    ...PORT_RULES.filter(served).map(({ from, ports: [port] = [0] }) =>
      onWeave("in-weave", port, (from.includes("agents") ? agent : (others[0] as PlannedHost)).nodeAddress),
    ),
    onWeave("out-weave", MESOS_AGENT_PORT, agent.nodeAddress),
    toTasks,
  ];
}

/** An agent connects to the masters by itself, so it also works if its Weave accepts no connections. */
function trafficWithMasters(masters: readonly PlannedHost[]): Traffic[] {
  const master = masters[0]?.nodeAddress;
  if (master === undefined) return [];
  return [
    ...weave("out", addresses(masters), "to the masters", true),
    ...weave("in", addresses(masters), "from other hosts", false),
    onWeave("out-weave", MESOS_MASTER_PORT, master),
    onWeave("in-weave", MESOS_AGENT_PORT, master),
  ];
}

function taskTraffic({ taskRange }: HostPlan): Traffic[] {
  const task = taskIn(taskRange);
  const onward = { need: "needed", protocol: "tcp", port: 443 } as const;
  return [
    onWeave("in-weave", MESOS_AGENT_PORT, task, "tasks"),
    { ...onWeave("in-weave", 53, task, "tasks"), protocol: "udp" },
    { ...onWeave("in-weave", METRICS_PORT, task, "tasks"), need: "wanted" },
    { ...onward, way: "across-weave", ends: [task], purpose: "between tasks on the interface weave" },
    { ...onward, way: "through", ends: ["0.0.0.0/0"], purpose: "from tasks to other networks" },
  ];
}

function weave(way: "in" | "out", ends: string[], where: string, mustPass: boolean): Traffic[] {
  return WEAVE.map(({ protocol, port, isNeeded }) => {
    const need = mustPass && isNeeded ? "needed" : "wanted";
    const purpose = `${where}, ${need === "needed" ? "for Weave" : "without which Weave is slower"}`;
    return { need, way, protocol, port, ends, purpose };
  });
}

function onWeave(way: "in-weave" | "out-weave", port: number, end: string, who = "other nodes"): Traffic {
  const purpose = `${way === "in-weave" ? "from" : "to"} ${who} on the interface weave`;
  return { need: "needed", way, protocol: "tcp", port, ends: [end], purpose };
}

/** The copy of the firewall has only the rules for IPv4. */
function published({ port, cidrs, why }: OpenPort): Traffic {
  return {
    need: "published",
    way: "in",
    protocol: "tcp",
    port,
    ends: byFamily(cidrs).ipv4,
    purpose: `for ${why}`,
  };
}

function forwarded({ protocol, port, cidrs, why }: ClusterPort): Traffic {
  return { need: "published", way: "to-task", protocol, port, ends: cidrs, purpose: `for ${why}` };
}

function sharedAddress(host: PlannedHost, { agents }: HostPlan, router?: RouterOptions): Traffic[] {
  const ends = addresses(agents.filter((agent) => agent !== host));
  if (router?.sharedAddress === undefined || ends.length === 0) return [];
  const purpose = "(VRRP) from other agents, for the shared address";
  return [{ need: "needed", way: "in", protocol: String(VRRP), ends, purpose }];
}

function addresses(hosts: readonly PlannedHost[]): string[] {
  return hosts.slice(0, TRIED_HOSTS).map(({ address }) => address);
}

function taskIn(range: string): string {
  return addressAt(parseNetwork(range) as Cidr, 1);
}
