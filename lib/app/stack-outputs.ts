import { TerraformOutput, type TerraformStack } from "cdktf";
import type { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import type { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import type { RouterOptions } from "../mesos/node/router-options";
import type { JumpHost } from "./settings/context-objects";
import { hasMonitoring, type Settings } from "./settings/settings";
import { bastionOutput, shellExports, sshLineThrough } from "./shell-outputs";
import { CLUSTER_OUTPUT, clusterOutput } from "./state/cluster-output";

/** Port of the shop on every agent, where the router listens. */
export const SHOP_PORT = 80;

/** Port at which the routers serve HTTPS. */
export const SHOP_HTTPS_PORT = 443;

/** The routers of the shop. They open no ports: the stacks have a rule for the shop already, and AWS refuses an equal one. */
export const SHOP_ROUTER: RouterOptions = { cidrs: [] };

/** Adds an output that has exactly this name in Terraform. */
export function addOutput(stack: TerraformStack, name: string, description: string, value: unknown): void {
  new TerraformOutput(stack, name, { description, value }).overrideLogicalId(name);
}

/** Adds the outputs that every cluster has, on AWS or not. */
export function addClusterOutputs(
  stack: TerraformStack,
  cluster: HostCluster | MesosCluster,
  settings: Settings,
  variables: { readonly sshPort: number },
  bastion?: JumpHost,
): void {
  const facts = {
    ...clusterOutput(cluster, settings),
    ...bastionOutput(bastion, variables.sshPort),
    monitoring: hasMonitoring(settings),
  };
  const [masters, agents] = [cluster.masters, cluster.agents].map((hosts) => hosts.map(({ host }) => host));
  const ssh = sshLineThrough(bastion, cluster, variables);
  const exports = shellExports(cluster, variables);
  addOutput(stack, CLUSTER_OUTPUT, "Data about the cluster that the stack sock-shop reads", facts);
  addOutput(stack, "master_addresses", "Addresses of the masters", masters);
  addOutput(stack, "agent_addresses", "Addresses of the agents", agents);
  addOutput(stack, "ssh", "Opens a shell on the first master", ssh);
  addOutput(stack, "exports", 'KEY, MASTER and SLAVE0… for a shell: eval "$(…)"', exports);
}
