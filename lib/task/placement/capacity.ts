import type { MachineSize } from "../../machine/instance-type";
import { type AgentKind, type AgentPool, agentsOf, kindsOf } from "./agent-pool";
import { type Demand, DIMENSIONS, EXECUTOR, thousandths } from "./demand";
import { suitable } from "./groups";
import { portsNotOffered, portsTooMany } from "./host-ports";
import { spreadTooFar } from "./spread";
import { crowded } from "./volume-agents";

/** Agents and replicas at the same end of their ranges. */
interface Extreme {
  readonly agents: AgentPool;
  readonly demands: readonly Demand[];
  /** Tells in messages which numbers count. */
  readonly note: string;
}

/** The fewest replicas with the fewest agents, if AWS scales a group, and the most replicas with the most agents. */
export function extremesOf(agents: AgentPool, demands: readonly Demand[]): Extreme[] {
  const scales = demands.some(({ autoscaling }) => autoscaling);
  const note = (end: string) =>
    scales ? `. A task with 'autoscaling' counts with its '${end}Replicas'` : "";
  if (!agents.groups?.some(({ maxCount }) => maxCount)) return [{ agents, demands, note: note("max") }];
  const groups = agents.groups.map((kind) => ({ ...kind, count: kind.maxCount ?? kind.count }));
  const fewest = demands.map((one) =>
    one.autoscaling ? { ...one, replicas: one.autoscaling.minReplicas ?? 1, isLeast: true } : one,
  );
  const least = ". A scaling group counts with its 'minCount', because waiting replicas do not make it grow";
  return [
    { agents, demands: fewest, note: note("min") + least },
    {
      agents: { ...agents, groups },
      demands,
      note: `${note("max")}. A scaling group counts with its 'maxCount'`,
    },
  ];
}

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
  const shortages = extremesOf(agents, demands).map((one) =>
    tooMany(clusterPath, one.agents, one.demands).map((problem) => problem + one.note),
  );
  return [
    ...demands.flatMap((demand) => [...tooLarge(agents, demand), ...portsNotOffered(agents, demand)]),
    ...(shortages.find((problems) => problems.length > 0) ?? []),
    ...crowded(agents, demands).map((problem) => `${clusterPath}: ${problem}`),
  ];
}

/** A warning for a program without scaling policies, if the most replicas fit only once AWS has added agents. */
export function growthWarning(agents: AgentPool, demands: readonly Demand[]): string | undefined {
  if (tooMany("", agents, demands).length === 0 || capacityProblems("", agents, demands).length > 0)
    return undefined;
  return (
    "'autoscaling.maxReplicas' needs more agents than the 'minCount' of a scaling group, but waiting replicas do not make it grow; " +
    "add an AutoscalingPolicy or an AutoscalingSchedule for the name that addScalingGroup returns"
  );
}

function tooMany(clusterPath: string, agents: AgentPool, demands: readonly Demand[]): string[] {
  const together = (kinds: readonly AgentKind[], own: readonly Demand[]) =>
    [...sumsTooLarge(kinds, own), ...portsTooMany(kinds, own)].map((problem) => `${clusterPath}: ${problem}`);
  const inGroup = ({ group }: AgentKind) => demands.filter(({ agentGroup }) => agentGroup === group);
  return [
    ...demands.flatMap((demand) => spreadTooFar(agents, demand)),
    ...together(kindsOf(agents), demands),
    ...(agents.groups ?? []).flatMap((kind) => together([kind], inGroup(kind))),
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
        `${agentsOf(kinds)}; use fewer or smaller tasks, or more or larger agents`,
    ];
  });
}
