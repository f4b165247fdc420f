import { SPREAD_NUMBERS } from "../../contracts/definition-format";
import { type AgentPool, agentsOf } from "./agent-pool";
import { type Demand, replicasProperty } from "./demand";
import { suitable } from "./groups";

/**
 * Resource that each agent offers, in the format of `--resources`. Replicas of a task that need the same number of it never run on
 * the same agent.
 *
 * `mesos-execute` takes the first offer with everything that its task needs, and has no other way to keep replicas apart.
 */
export const SPREAD_OFFERED = `spread:[0-${SPREAD_NUMBERS - 1}]`;

/** Error messages for a spread task with more replicas than there are agents. */
export function spreadTooFar(agents: AgentPool, demand: Demand): string[] {
  const kinds = suitable(agents, demand);
  const count = kinds.reduce((sum, kind) => sum + (kind.count ?? Infinity), 0);
  if (!demand.spread || demand.replicas <= count) return [];
  return [
    `${demand.path}: '${replicasProperty(demand)}' must be at most ${count}, as the cluster has ${agentsOf(kinds)} and 'spread' gives each replica ` +
      `its own, got ${demand.replicas}; use fewer replicas, or more agents`,
  ];
}
