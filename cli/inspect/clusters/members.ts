import { pathOf } from "../../../client/stacks/construct-paths";
import { metadataOf } from "../../../client/stacks/resource-metadata";
import type { Policy } from "../../../lib/contracts/policy-format";
import type { Task } from "../../../client/stacks/cluster-summary";
import { allResourcesOf, listOf } from "../../../client/stacks/template";
import { type InstalledTask } from "../../../lib/contracts/resource-metadata";
import type { Stack } from "./read-stacks";

/** A task or a job, with the policy that a deploy sends to the masters. */
export interface Member {
  readonly name: string;
  readonly stack: string;
  /** Absent for a job. */
  readonly task?: Task;
  /** Empty if none is sent. */
  readonly policy: Policy;
}

/**
 * The tasks and jobs that a stack declares on a cluster.
 *
 * @param path of the cluster's construct
 */
export function membersOf(stack: Stack, path: string, tasks: readonly Task[]): Member[] {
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
