import {
  allResourcesOf,
  clusterSummaries,
  listOf,
  metadataOf,
  pathOf,
} from "../../../client/stacks/template";
import { withIngress } from "../../../lib/contracts/exposure";
import type { Policy } from "../../../lib/contracts/policy-format";
import type { InstalledTask } from "../../../lib/contracts/resource-metadata";
import type { ClusterSummary, TaskSummary } from "../../../lib/contracts/summary-format";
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
        ways: parts.flatMap(({ cluster }) =>
          home.cluster.isImported
            ? cluster.ways
            : cluster.ways.map((way) => withIngress(way, home.cluster.sharedWays)),
        ),
        members: parts.flatMap(({ cluster, stack }) => membersOf(stack, cluster.path, cluster.tasks)),
      };
    });
}

/** A task or a job, with the policy that a deploy sends to the masters. */
export interface Member {
  readonly name: string;
  readonly stack: string;
  /** Absent for a job. */
  readonly task?: TaskSummary;
  /** Empty if none is sent. */
  readonly policy: Policy;
}

/**
 * The tasks and jobs that a stack declares on a cluster.
 *
 * @param path of the cluster's construct
 */
export function membersOf(stack: Stack, path: string, tasks: readonly TaskSummary[]): Member[] {
  const byName = new Map(tasks.map((task) => [task.name, task]));
  const policies = new Map(installedOn(stack, path).map(({ name, amendment }) => [name, amendment.policy]));
  return [...new Set([...byName.keys(), ...policies.keys()])].map((name) => ({
    name,
    stack: stack.name,
    task: byName.get(name),
    policy: policies.get(name) ?? {},
  }));
}

/** Whether policies matter among these tasks. The monitoring has some in any stack. */
export function usesPolicies(members: readonly Member[]): boolean {
  return members.some(({ policy }) => policy.keepsFormer === true);
}

/** The resource that installs a service or a job waits for the launcher of its cluster. */
function installedOn({ template }: Stack, path: string): InstalledTask[] {
  const [all, metadata] = [allResourcesOf(template), metadataOf(template)];
  const launcher = all.flatMap(({ address, args }) =>
    pathOf(args)?.startsWith(`${path}/Launcher/`) ? address : [],
  );
  return all
    .filter(({ args }) => listOf(args.depends_on).some((other) => launcher.includes(String(other))))
    .flatMap(({ address }) => metadata.get(address)?.installs ?? []);
}
