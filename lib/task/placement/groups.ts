import type { Construct } from "constructs";
import { type AgentKind, type AgentPool, kindsOf } from "./agent-pool";
import { type Demand } from "./demand";
import { invalid, validateLiteral } from "../../private/value-checks";

/** Pattern of a group's name. It is part of construct ids, names in AWS and the name of a resource in Mesos. */
const NAME = /^[A-Za-z][A-Za-z0-9]{0,19}$/;

/** @throws ValidationError when a name cannot be that of a group */
export function validateGroupName(scope: Construct, property: string, name: string): void {
  validateLiteral(
    scope,
    property,
    name,
    NAME,
    'at most 20 letters and digits that begin with a letter, like "Big"',
  );
}

/** The name that AWS has for a group that it scales. */
export function scalingGroupName(clusterName: string, group: string): string {
  return `${clusterName}-agent-${group.toLowerCase()}`;
}

/** The group that a task names, by the group's own name or by its `scalingGroupName`. */
export function groupNamed(
  clusterName: string,
  { groups = [] }: AgentPool,
  name?: string,
): string | undefined {
  return groups.find(({ group = "" }) => scalingGroupName(clusterName, group) === name)?.group ?? name;
}

/** The agents that may run a task. */
export function suitable(agents: AgentPool, { agentGroup }: Demand): readonly AgentKind[] {
  const kinds = kindsOf(agents);
  return agentGroup === undefined ? kinds : kinds.filter(({ group }) => group === agentGroup);
}

/** @throws ValidationError when the cluster lacks the group of a task. An imported cluster may have any group. */
export function requireGroup(scope: Construct, { groups }: AgentPool, agentGroup?: string): void {
  if (agentGroup === undefined || groups === undefined) return;
  const names = groups.map(({ group }) => JSON.stringify(group));
  if (names.includes(JSON.stringify(agentGroup))) return;
  const rule = `be a group of the cluster, ${names.join(" or ") || "which has none"}`;
  throw invalid(scope, "agentGroup", rule, agentGroup, "add it with addAgentGroup");
}
