import { Construct } from "constructs";

/**
 * Ids that children of a cluster got when groups could already have them as names. Give a further child an id with a hyphen, which no
 * group can have.
 */
const SHARED_IDS = ["Volumes", "Routers", "Outbound", "KeyLayout", "KeyText"];

/**
 * The scope of a group's construct. If the cluster needs its id, that is a child `Default`, which cdktf leaves out of the ids of
 * resources.
 */
export function groupScope(cluster: Construct, groupName: string): Construct {
  if (!SHARED_IDS.includes(groupName)) return cluster;
  return (cluster.node.tryFindChild("Default") as Construct | undefined) ?? new Construct(cluster, "Default");
}

/** The names that a new group cannot have: those of other groups, and of children of the cluster that do not share their id. */
export function takenGroupNames(cluster: Construct): string[] {
  const idsIn = (scope?: Construct) => scope?.node.children.map(({ node }) => node.id) ?? [];
  return [
    ...idsIn(cluster).filter((id) => !SHARED_IDS.includes(id)),
    ...idsIn(cluster.node.tryFindChild("Default")).filter((id) => SHARED_IDS.includes(id)),
  ];
}
