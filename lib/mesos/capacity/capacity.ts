import type { MachineSize } from "../../machine/instance-type";
import { type AgentKind, type AgentPool, kindsOf } from "./agent-pool";
import { type Demand, EXECUTOR, thousandths } from "./demand";

export type { AgentKind, AgentMember, AgentPool, PortRange } from "./agent-pool";
export { type Demand, EXECUTOR } from "./demand";
export { firstUnplaced } from "./placement";

const DIMENSIONS = [
  { property: "cpus", unit: "cpus" },
  { property: "memoryMiB", unit: "MiB" },
] as const;

/**
 * Error messages for tasks that can never all run: a task is too large for any agent, no agent offers a port, all tasks
 * together need more than all agents have, or more copies need the same port than there are agents.
 *
 * @param clusterPath path of the cluster's construct
 */
export function capacityProblems(
  clusterPath: string,
  agents: AgentPool,
  demands: readonly Demand[],
): string[] {
  const kinds = kindsOf(agents);
  const groups = (agents.groups ?? []).flatMap((kind) => {
    const own = demands.filter(({ agentGroup }) => agentGroup === kind.group);
    return [...sumsTooLarge([kind], own), ...portsTooMany([kind], own)];
  });
  return [
    ...demands.flatMap((demand) => [
      ...tooLarge(agents, demand),
      ...portsNotOffered(agents, demand),
      ...spreadTooFar(agents, demand),
    ]),
    ...[
      ...sumsTooLarge(kinds, demands),
      ...portsTooMany(kinds, demands),
      ...groups,
      ...crowded(kinds, demands),
    ].map((problem) => `${clusterPath}: ${problem}`),
  ];
}

/** The agents that may run a task. */
function suitable(agents: AgentPool, { agentGroup }: Demand): readonly AgentKind[] {
  const kinds = kindsOf(agents);
  return agentGroup === undefined ? kinds : kinds.filter(({ group }) => group === agentGroup);
}

/** Error messages for a task that is too large for every agent. */
export function tooLarge(agents: AgentPool, demand: Demand): string[] {
  const sizes = suitable(agents, demand).map(({ resources }) => resources);
  if (sizes.length === 0 || sizes.includes(undefined)) return [];
  return DIMENSIONS.flatMap(({ property }) => {
    const there = Math.max(...sizes.map((size) => (size as MachineSize)[property]));
    if (thousandths(demand[property] + EXECUTOR[property]) <= thousandths(there)) return [];
    const most = thousandths(there - EXECUTOR[property]) / 1000;
    return [
      `${demand.path}: '${property}' must be at most ${most}, as an agent has ${there} and Mesos' ` +
        `executor takes ${EXECUTOR[property]}, got ${demand[property]}; use less, or larger agents`,
    ];
  });
}

function portsNotOffered({ ports }: AgentPool, { path, hostPorts }: Demand): string[] {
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

function spreadTooFar(agents: AgentPool, demand: Demand): string[] {
  const kinds = suitable(agents, demand);
  const count = kinds.reduce((sum, kind) => sum + (kind.count ?? Infinity), 0);
  if (!demand.spread || demand.copies <= count) return [];
  return [
    `${demand.path}: 'replicas' must be at most ${count}, as there are ${agentsOf(kinds)} and 'spread' gives each copy ` +
      `its own, got ${demand.copies}; use fewer copies, or more agents`,
  ];
}

function sumsTooLarge(kinds: readonly AgentKind[], demands: readonly Demand[]): string[] {
  const known = kinds.flatMap(({ count, resources }) =>
    count === undefined || resources === undefined ? [] : [{ count, resources }],
  );
  if (known.length < kinds.length) return [];
  return DIMENSIONS.flatMap(({ property, unit }) => {
    const update = thousandths(
      Math.max(0, ...demands.filter(({ startsFirst }) => startsFirst).map((demand) => demand[property])),
    );
    const needed = demands.reduce(
      (sum, demand) => sum + demand.copies * thousandths(demand[property]),
      update,
    );
    const there = known.reduce(
      (sum, { count, resources }) => sum + count * thousandths(resources[property]),
      0,
    );
    if (needed <= there) return [];
    return [
      `the tasks must fit on the agents, got ${needed / 1000} ${unit} of tasks` +
        `${update > 0 ? ` (${update / 1000} of them to update the largest)` : ""} for ${there / 1000} ${unit} of ` +
        `${agentsOf(kinds)}; use fewer or smaller tasks, or more or larger agents`,
    ];
  });
}

/** Tasks with volumes on one agent, which even the largest agent could not run together. */
function crowded(kinds: readonly AgentKind[], demands: readonly Demand[]): string[] {
  return [...new Set(demands.flatMap(({ agent }) => agent ?? []))].flatMap((agent) =>
    DIMENSIONS.flatMap(({ property, unit }) => {
      const there = Math.max(...kinds.map(({ resources }) => resources?.[property] ?? Infinity));
      const own = demands.filter((demand) => demand.agent === agent);
      const needed = own.reduce((sum, demand) => sum + thousandths(demand[property]), 0);
      if (own.length === 1 || needed <= thousandths(there)) return [];
      return [
        `the tasks with volumes on ${agent} must fit on it, got ${needed / 1000} ${unit} of tasks for ${there} ${unit}; ` +
          "put some of the volumes on another agent",
      ];
    }),
  );
}

/** How many agents there are, and of which group if it is a single one: `3 agents of the group "Big"`. */
function agentsOf(kinds: readonly AgentKind[]): string {
  const [{ group } = {}, ...others] = kinds;
  const total = kinds.reduce((sum, { count = 0 }) => sum + count, 0);
  return `${total} agents${group === undefined || others.length > 0 ? "" : ` of the group ${JSON.stringify(group)}`}`;
}

function portsTooMany(kinds: readonly AgentKind[], demands: readonly Demand[]): string[] {
  if (kinds.some(({ count }) => count === undefined)) return [];
  const count = kinds.reduce((sum, kind) => sum + (kind.count ?? 0), 0);
  const ports = [...new Set(demands.flatMap(({ hostPorts }) => hostPorts))];
  return ports.flatMap((port) => {
    const takers = demands.filter(({ hostPorts }) => hostPorts.includes(port));
    const copies = takers.reduce((sum, taker) => sum + taker.copies, 0);
    if (copies <= count) return [];
    const names = takers.map(({ taskName }) => JSON.stringify(taskName)).join(" and ");
    return [
      `port ${port} can be used only once on each agent, got ${copies} copies of ${names} for ${agentsOf(kinds)}; ` +
        "use fewer copies, another port, or more agents",
    ];
  });
}
