import { type AgentKind, type AgentPool, agentsOf, type PortRange } from "./agent-pool";
import { type Demand } from "./demand";

/** Ports each agent offers to tasks: 80 for HTTP, and Mesos' default range. */
export const AGENT_PORTS: readonly PortRange[] = [
  [80, 80],
  [31000, 32000],
];

/** The ports that an agent offers, as ranges like `31000-32000`, without those in `kept`. */
export function offeredPorts(reserved: readonly number[]): string[] {
  return reserved.reduce(without, AGENT_PORTS).map((range) => range.join("-"));
}

function without(ranges: readonly PortRange[], port: number): readonly PortRange[] {
  return ranges.flatMap(([first, last]): readonly PortRange[] => {
    if (port < first || port > last) return [[first, last]];
    const parts: readonly PortRange[] = [
      [first, port - 1],
      [port + 1, last],
    ];
    return parts.filter(([from, to]) => from <= to);
  });
}

/** Error messages for host ports of a task that no agent offers. */
export function portsNotOffered({ ports }: AgentPool, { path, hostPorts }: Demand): string[] {
  if (ports === undefined) return [];
  const offered = ports
    .map(([first, last]) => (first === last ? `${first}` : `${first} to ${last}`))
    .join(" and ");
  return hostPorts
    .filter((port) => !ports.some(([first, last]) => port >= first && port <= last))
    .map(
      (port) =>
        `${path}: 'hostPorts' must be ports the agents offer, ${offered}, got ${port}; use one of those`,
    );
}

/** Error messages for host ports that more replicas need than there are agents. */
export function portsTooMany(kinds: readonly AgentKind[], demands: readonly Demand[]): string[] {
  if (kinds.some(({ count }) => count === undefined)) return [];
  const count = kinds.reduce((sum, kind) => sum + (kind.count ?? 0), 0);
  const ports = [...new Set(demands.flatMap(({ hostPorts }) => hostPorts))];
  return ports.flatMap((port) => {
    const takers = demands.filter(({ hostPorts }) => hostPorts.includes(port));
    const replicas = takers.reduce((sum, taker) => sum + taker.replicas, 0);
    if (replicas <= count) return [];
    const names = takers.map(({ taskName }) => JSON.stringify(taskName)).join(" and ");
    return [
      `port ${port} can be used only once on each agent, got ${replicas} replicas of ${names} for ${agentsOf(kinds)}; ` +
        "use fewer replicas, another port, or more agents",
    ];
  });
}
