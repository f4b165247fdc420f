import { type AgentKind, type AgentPool, kindsOf } from "./agent-pool";
import { type Demand, thousandths } from "./demand";
import { capacityProblems, extremesOf } from "./capacity";
import { plural } from "../../contracts/plural";

/** A warning if the tasks fit on the agents in total, but not when they are placed one by one. */
export function unplacedWarning(agents: AgentPool, demands: readonly Demand[]): string | undefined {
  if (capacityProblems("", agents, demands).length > 0) return undefined;
  for (const extreme of extremesOf(agents, demands)) {
    const unplaced = firstUnplaced(extreme.agents, extreme.demands);
    if (unplaced === undefined) continue;
    return (
      `in total, the tasks fit on ${kindsOf(extreme.agents).map(kindText).join(" and ")}, but no way was ` +
      `found to place them all: no agent has capacity left for ${JSON.stringify(unplaced.taskName)}, which may wait for an ` +
      "offer forever; use smaller tasks, or more or larger agents"
    );
  }
  return undefined;
}

/**
 * The first task with a replica that fits on no agent any more, when all replicas are placed one by one.
 *
 * Replicas that need a group of agents come first, then those that take ports of their agent, then the largest. Each goes
 * to the first agent with enough capacity. A replica that is not placed here may also wait for an offer forever on Mesos.
 *
 * @returns undefined when all replicas have a place, or the agents are not known
 */
export function firstUnplaced(agents: AgentPool, demands: readonly Demand[]): Demand | undefined {
  const free = freeAgents(agents);
  if (free === undefined) return undefined;
  const largest = {
    cpus: Math.max(...free.map(({ cpus }) => cpus)) / 1000,
    memoryMiB: Math.max(...free.map(({ memoryMiB }) => memoryMiB)) / 1000,
  };
  const share = (demand: Demand) =>
    Math.max(demand.cpus / largest.cpus, demand.memoryMiB / largest.memoryMiB);
  const replicas = demands
    .flatMap((demand) => Array.from({ length: demand.replicas }, () => demand))
    .sort(
      (a, b) => needsGroup(b) - needsGroup(a) || apart(b).length - apart(a).length || share(b) - share(a),
    );
  // During an update of the largest task, one more replica of it runs.
  const updated = replicas
    .filter(({ startsFirst }) => startsFirst)
    .sort((a, b) => share(b) - share(a))
    .slice(0, 1)
    .map((demand) => ({ ...demand, spread: false }));
  return [...replicas, ...updated].find((demand) => !place(demand, free));
}

/** An agent with the resources that it still has, in thousandths. */
interface FreeAgent {
  readonly group?: string;
  cpus: number;
  memoryMiB: number;
  /** Ports and names that no further replica may have: see `apart`. */
  readonly taken: Set<number | string>;
}

/** Gives a replica the capacity that it needs on the first agent that has it; false if none has. */
function place(demand: Demand, agents: readonly FreeAgent[]): boolean {
  const agent = agents.find(
    ({ group, cpus, memoryMiB, taken }) =>
      (demand.agentGroup === undefined || demand.agentGroup === group) &&
      cpus >= thousandths(demand.cpus) &&
      memoryMiB >= thousandths(demand.memoryMiB) &&
      !apart(demand).some((one) => taken.has(one)),
  );
  if (agent === undefined) return false;
  agent.cpus -= thousandths(demand.cpus);
  agent.memoryMiB -= thousandths(demand.memoryMiB);
  apart(demand).forEach((one) => agent.taken.add(one));
  return true;
}

/** Ports of a task, and its name if it is spread: two replicas with one of them in common need different agents. */
function apart({ hostPorts, spread, taskName }: Demand): readonly (number | string)[] {
  return spread ? [...hostPorts, taskName] : hostPorts;
}

/** 1 for a task that only agents of a group may run, to sort by. */
function needsGroup({ agentGroup }: Demand): number {
  return agentGroup === undefined ? 0 : 1;
}

/** All agents with what they offer; undefined if one of them is not known. */
function freeAgents(agents: AgentPool): FreeAgent[] | undefined {
  const kinds = kindsOf(agents);
  if (kinds.some(({ count, resources }) => count === undefined || resources === undefined)) return undefined;
  return kinds.flatMap(({ group, count = 0, resources = { cpus: 0, memoryMiB: 0 } }) =>
    Array.from({ length: count }, () => ({
      group,
      cpus: thousandths(resources.cpus),
      memoryMiB: thousandths(resources.memoryMiB),
      taken: new Set(),
    })),
  );
}

function kindText({ count, resources }: AgentKind): string {
  return `${plural(count, "agent")} of ${resources?.cpus} cpus and ${resources?.memoryMiB} MiB`;
}
