import { AMENDMENTS_FILE } from "../../../lib/contracts/amendment-format";
import type { Policy } from "../../../lib/contracts/policy-format";
import type { Task } from "../../../client/stacks/cluster-summary";
import { blocksOf, resourcesOf } from "../../../client/stacks/template";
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

const POLICY_KEY = '"policy":';

/**
 * The tasks and jobs that a stack declares on a cluster.
 *
 * @param path of the cluster's construct
 */
export function membersOf(stack: Stack, path: string, tasks: readonly Task[]): Member[] {
  const byName = new Map(tasks.map((task) => [task.name, task]));
  const policies = new Map(amendmentsOf(stack, path).map(policyIn));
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

/** The lines `NAME JSON` of the file that every master gets. */
function amendmentsOf({ template }: Stack, path: string): string[] {
  const upload = resourcesOf(template, "null_resource").find(
    ({ args }) =>
      (args["//"] as { metadata?: { path?: string } })?.metadata?.path === `${path}/Launcher/Master1`,
  );
  const file = blocksOf(upload?.args.provisioner)
    .flatMap((provisioner) => blocksOf(provisioner.file))
    .find(({ destination }) => String(destination).endsWith(AMENDMENTS_FILE));
  return typeof file?.content === "string" ? file.content.split("\n").filter((line) => line !== "") : [];
}

/** The policy is the last member of an amendment. Those before it may have Terraform expressions, which are no JSON. */
function policyIn(line: string): [name: string, policy: Policy] {
  const at = line.lastIndexOf(`${POLICY_KEY}{`);
  const policy = at < 0 ? {} : (JSON.parse(line.slice(at + POLICY_KEY.length, -1)) as Policy);
  return [line.slice(0, line.indexOf(" ")), policy];
}
