import { clusterSummaries, type ClusterSummary } from "../../../client/stacks/cluster-summary";
import { type Member, membersOf } from "./members";
import type { Stack } from "./read-stacks";

/** A cluster with the tasks of all its stacks. */
export interface Cluster extends ClusterSummary {
  /** Path of its construct. */
  readonly path: string;
  /** Names of the stacks that make or use it. */
  readonly stacks: readonly string[];
  /** Its tasks and jobs. */
  readonly members: readonly Member[];
}

/** The clusters of some stacks. A cluster that several stacks make or use is listed once. */
export function clustersOf(stacks: readonly Stack[]): Cluster[] {
  const found = stacks.flatMap((stack) =>
    clusterSummaries(stack.template).map(([path, summary]) => ({ cluster: { ...summary, path }, stack })),
  );
  const made = found.filter(({ cluster }) => !cluster.isImported);
  const homes = found.map((one) => {
    if (!one.cluster.isImported) return one;
    const sameName = made.filter(({ cluster }) => cluster.name === one.cluster.name);
    const maker = sameName.find(({ stack }) => one.stack.dependencies.includes(stack.name)) ?? sameName[0];
    return maker ?? found.find(({ cluster }) => cluster.name === one.cluster.name);
  });
  return found
    .filter((one, index) => homes[index] === one)
    .map((home) => {
      const parts = found.filter((_, index) => homes[index] === home);
      return {
        ...home.cluster,
        stacks: parts.map(({ stack }) => stack.name),
        tasks: parts.flatMap(({ cluster }) => cluster.tasks),
        members: parts.flatMap(({ cluster, stack }) => membersOf(stack, cluster.path, cluster.tasks)),
      };
    });
}
