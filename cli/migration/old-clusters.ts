/** Finds the clusters of old stacks, and how to log in to their machines. */
import type { CloudConfig } from "../../lib/machine/cloud-config";
import { clusterOf, type DeployedCluster } from "../../client/cluster/deployed-cluster";
import {
  type ClusterOutput,
  ownOutputs,
  type StackOutputs,
} from "../../client/cluster/outputs/cluster-outputs";
import { withHomeOutputs } from "../../client/cluster/outputs/home-outputs";
import { withKeyAgents } from "../../client/cluster/ssh/key-agent";
import { type Block, clusterSummaries, resourcesOf } from "../../client/stacks/template";
import { declaredUserData, userDataConfig } from "../../client/stacks/user-data";
import { plannedCluster } from "../deploy/deployed-clusters";
import type { FoundStack } from "./old-stacks";
import { instancesIn, storedState } from "./state";

/** An old cluster, with the stacks that create or use it. */
export interface FoundCluster {
  readonly name: string;
  /** Whether the first stack creates its machines. */
  readonly isOwn: boolean;
  readonly stacks: readonly [FoundStack, ...FoundStack[]];
  /** As the plan of the first stack has it, without the machines that do not exist yet. The oldest states have no such output. */
  readonly output: ClusterOutput;
}

/** Groups the stacks by their clusters. An import can give a cluster any name, and two clusters may have the same. */
export function findClusters(stacks: readonly FoundStack[]): FoundCluster[] {
  const clusters: (FoundCluster & { stacks: [FoundStack, ...FoundStack[]] })[] = [];
  for (const found of stacks)
    for (const { cluster: name } of found.gates) {
      const isOwn = clusterSummaries(found.stack.template).some(
        ([, one]) => one.name === name && !one.isImported,
      );
      // A master on AWS keeps its address while it has no machine.
      const output = plannedCluster(found.planned?.plan, name, isOwn ? ["host", "instance_id"] : ["host"]);
      const same = clusters.find(
        (one) =>
          !isOwn && (output ? clusterAddress(one.output) === clusterAddress(output) : one.name === name),
      );
      if (same !== undefined) same.stacks.push(found);
      else if (output !== undefined) clusters.push({ name, isOwn, output, stacks: [found] });
      else
        throw new Error(
          `the stack ${found.stack.name} cannot be planned yet; first deploy only the stacks that it depends on`,
        );
    }
  return clusters;
}

function clusterAddress({ masters, bastion }: ClusterOutput): string {
  return JSON.stringify([masters[0]?.host, bastion?.host]);
}

/** The logins of a cluster, with the volumes in a stack's outputs. */
export function loginTo(
  project: string,
  { output, stacks: [{ stack }] }: FoundCluster,
  outputs: Block = {},
): Promise<DeployedCluster> {
  const [current, all] = withHomeOutputs(project, output, outputs as StackOutputs);
  return withKeyAgents(clusterOf(current, stack.folder, all));
}

/** The same with the machines and volumes that its stack has by now. */
export async function currentLogin(project: string, found: FoundCluster): Promise<DeployedCluster> {
  const { outputs = {} } = await storedState(found.stacks[0].runner);
  const output = ownOutputs(outputs as StackOutputs).find(
    (one) => one.path === found.output.path && one.format !== undefined,
  );
  return loginTo(project, { ...found, output: output ?? found.output }, outputs);
}

/** The user-data that the program declares for the machines on AWS, by their hosts. */
export function userDataOf(
  { stacks: [{ stack }] }: FoundCluster,
  { instanceIds }: DeployedCluster,
): Map<string, CloudConfig> {
  const { template, state } = stack;
  return new Map(
    resourcesOf(template, "aws_instance").flatMap((instance) => {
      const id = instancesIn(state, instance.id)[0]?.attributes?.id;
      const [host] = [...instanceIds].find(([, one]) => one === id) ?? [];
      const config = userDataConfig(declaredUserData(template, instance.args));
      return host === undefined || config === undefined ? [] : [[host, config] as const];
    }),
  );
}
