import type { AgentSummary } from "../../contracts/summary-format";
import type { MachineSize } from "../../machine/instance-type";
import { plural } from "../../contracts/plural";

/** Agents with the same resources. */
export interface AgentKind extends AgentSummary {
  /** CPUs and memory each agent offers to tasks. */
  readonly resources?: MachineSize;
}

/** The agents of a cluster, as far as they are known. */
export interface AgentPool extends AgentKind {
  /** Ports each agent offers to tasks. */
  readonly ports?: readonly PortRange[];
  /**
   * Further groups of agents.
   *
   * @default - none
   */
  readonly groups?: readonly AgentKind[];
  /**
   * The masters that are agents too. `count` leaves them out.
   *
   * @default - none
   */
  readonly masters?: AgentKind;
  /**
   * Whether `count` includes masters. An imported cluster does not know how many.
   *
   * @default false
   */
  readonly hasMasters?: boolean;
  /**
   * The agents' machines.
   *
   * @default - unknown: the tasks of an agent are not moved before it is removed
   */
  readonly members?: readonly AgentMember[];
}

/** The machine of an agent. */
export interface AgentMember {
  /** Number of the agent, with the name of its group before it: `1`, `Big-1`. A master on AWS has `Master1`. */
  readonly key: string;
  readonly instanceId: string;
  /** The address under which masters know it. */
  readonly address: string;
}

/** A range of ports. */
export type PortRange = readonly [first: number, last: number];

/** The masters that run tasks, the other agents without a group, and those of each group. */
export function kindsOf(agents: AgentPool): readonly AgentKind[] {
  const { masters, groups = [] } = agents;
  if (masters === undefined) return [agents, ...groups];
  return [masters, ...(agents.count === 0 ? [] : [agents]), ...groups];
}

/** The number of agents that AWS does not scale, if it is known. */
export function fixedCount(agents: AgentPool): number | undefined {
  if (agents.count === undefined) return undefined;
  const fixed = kindsOf(agents).filter(({ maxCount }) => maxCount === undefined);
  return fixed.reduce((sum, { count = 0 }) => sum + count, 0);
}

/** The number of agents in words, with their group if they are all in one: `3 agents of the group "Big"`. */
export function agentsOf(kinds: readonly AgentKind[]): string {
  const [{ group } = {}, ...others] = kinds;
  const total = kinds.reduce((sum, { count = 0 }) => sum + count, 0);
  return `${plural(total, "agent")}${group === undefined || others.length > 0 ? "" : ` of the group ${JSON.stringify(group)}`}`;
}
