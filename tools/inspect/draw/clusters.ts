import { resourcesOf, type Template } from "../../stacks/template";
import type { Stack } from "./join-stacks";

/** Agents of the same kind. */
export interface AgentKind {
  readonly group?: string;
  readonly count?: number;
  /** Greatest number, if AWS changes it. */
  readonly maxCount?: number;
}

/** A task of a cluster. */
export interface Task {
  readonly name: string;
  /** Number of replicas. Synthesized stacks of all releases use this name. */
  readonly copies: number;
  /** Group of agents that runs it. */
  readonly group?: string;
  readonly hostPorts?: readonly number[];
  /** Host names and paths at which the routers serve it. */
  readonly routes?: readonly string[];
  readonly links?: readonly { readonly task: string; readonly port: number }[];
}

/** A cluster with its tasks, as the library summarizes them in a comment of the synthesized stack. */
interface Summary {
  readonly name: string;
  /** Whether its machines are made elsewhere. */
  readonly isImported: boolean;
  readonly masters: number;
  /** Agents without a group, then each group. */
  readonly agents: readonly AgentKind[];
  readonly tasks?: readonly Task[];
  /** Ports of the agents that are open to networks, if no security group lists them. */
  readonly open?: readonly { readonly port: number; readonly cidrs: unknown }[];
}

/** A cluster with the tasks of all its stacks. */
export interface Cluster extends Summary {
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
  const summaries = (template["//"]?.mesos ?? {}) as Readonly<Record<string, Summary>>;
  return [...Object.entries(summaries), ...olderSummaries(template)].map(([path, summary]) => ({
    ...summary,
    tasks: summary.tasks ?? [],
    path,
  }));
}

/** Earlier releases of the library write the summary into the comment of a resource. */
function olderSummaries(template: Template): [string, Summary][] {
  return resourcesOf(template, "terraform_data").flatMap(({ args }): [string, Summary][] => {
    const { mesos, metadata } = (args["//"] ?? {}) as { mesos?: Summary; metadata?: { path: string } };
    if (mesos === undefined || metadata === undefined) return [];
    return [[metadata.path.replace("/Launcher/Teardown/Services", ""), mesos]];
  });
}
