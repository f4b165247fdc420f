import { clusterSummaries, type ClusterSummary, type Task } from "../../stacks/cluster-summary";
import { resourcesOf, type Template } from "../../stacks/template";
import type { Stack } from "./join-stacks";

/** A cluster with the tasks of all its stacks. */
export interface Cluster extends ClusterSummary {
  /** Path of its construct. */
  readonly path: string;
  readonly tasks: readonly Task[];
}

/** The clusters of some stacks. A cluster that one stack makes and another one uses is listed once. */
export function clustersOf(stacks: readonly Stack[]): Cluster[] {
  const found = stacks.flatMap((stack) => summariesOf(stack).map((cluster) => ({ cluster, stack })));
  const made = found.filter(({ cluster }) => !cluster.isImported);
  const homes = found.map((one) => {
    if (!one.cluster.isImported) return one;
    const sameName = made.filter(({ cluster }) => cluster.name === one.cluster.name);
    return sameName.find(({ stack }) => one.stack.dependencies.includes(stack.name)) ?? sameName[0] ?? one;
  });
  return found
    .filter((one, index) => homes[index] === one)
    .map((home) => ({
      ...home.cluster,
      tasks: found.flatMap(({ cluster }, index) => (homes[index] === home ? cluster.tasks : [])),
    }));
}

function summariesOf({ template }: Stack): Cluster[] {
  return [...clusterSummaries(template), ...olderSummaries(template)].map(([path, summary]) => ({
    ...summary,
    tasks: summary.tasks ?? [],
    path,
  }));
}

/** Earlier releases of the library write the summary into the comment of a resource. */
function olderSummaries(template: Template): [string, ClusterSummary][] {
  return resourcesOf(template, "terraform_data").flatMap(({ args }): [string, ClusterSummary][] => {
    const { mesos, metadata } = (args["//"] ?? {}) as { mesos?: ClusterSummary; metadata?: { path: string } };
    if (mesos === undefined || metadata === undefined) return [];
    return [[metadata.path.replace("/Launcher/Teardown/Services", ""), mesos]];
  });
}
