import type { MachineSize } from "../../machine/instance-type";
import { type AgentKind, type AgentPool, agentsOf, kindsOf } from "./agent-pool";
import { type Demand, DIMENSIONS, EXECUTOR, thousandths } from "./demand";
import { suitable } from "./groups";
import { portsNotOffered, portsTooMany } from "./host-ports";
import { spreadTooFar } from "./spread";
import { crowded } from "./volume-agents";

/**
 * Error messages for tasks that can never all run: a task is too large for any agent, no agent offers a port, all tasks
 * together need more than all agents have, or more replicas need the same port than there are agents.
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
      ...crowded(agents, demands),
    ].map((problem) => `${clusterPath}: ${problem}`),
  ];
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

function sumsTooLarge(kinds: readonly AgentKind[], demands: readonly Demand[]): string[] {
  const known = kinds.flatMap(({ count, resources }) =>
    count === undefined || resources === undefined ? [] : [{ count, resources }],
  );
  if (known.length < kinds.length) return [];
  return DIMENSIONS.flatMap(({ property, unit }) => {
    const update = thousandths(
      Math.max(0, ...demands.filter(({ startsFirst }) => startsFirst).map((demand) => demand[property])),
    );
    const needed = demands.reduce((sum, one) => sum + one.replicas * thousandths(one[property]), update);
    const there = known.reduce((sum, kind) => sum + kind.count * thousandths(kind.resources[property]), 0);
    if (needed <= there) return [];
    return [
      `the tasks must fit on the agents, got ${needed / 1000} ${unit} of tasks` +
        `${update > 0 ? ` (${update / 1000} of them to update the largest)` : ""} for ${there / 1000} ${unit} of ` +
        `${agentsOf(kinds)}; use fewer or smaller tasks, or more or larger agents` +
        (demands.some(({ autoscaling }) => autoscaling)
          ? ". A task with 'autoscaling' counts with its 'maxReplicas'"
          : ""),
    ];
  });
}
