import { TerraformOutput, type TerraformStack, Token } from "cdktf";
import type { HostCluster } from "../cluster/hosts/host-cluster";
import type { MesosCluster } from "../cluster/aws/mesos-cluster";
import type { RouterOptions } from "../machine/setup/router-options";
import type { JumpHost } from "./settings/context-objects";
import { hasMonitoring, type Settings } from "./settings/settings";
import { CLUSTER_OUTPUT, clusterOutput } from "./state/cluster-output";

/** Port of the shop on every agent, where the router listens. */
export const SHOP_PORT = 80;

/** Port at which the routers serve HTTPS. */
export const SHOP_HTTPS_PORT = 443;

/** The routers of the shop. They open no ports: the stacks have a rule for the shop already, and AWS refuses an equal one. */
export const SHOP_ROUTER: RouterOptions = { cidrs: [] };

/** Adds an output that has exactly this name in Terraform. */
export function addOutput(stack: TerraformStack, name: string, description: string, value: unknown) {
  // For a plain object or list, cdktf calls a deprecated function of Node, which prints a warning.
  const output = new TerraformOutput(stack, name, { description, value: Token.asAny(value) });
  output.overrideLogicalId(name);
  return output;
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
  const ssh = sshLineThrough(bastion, cluster, variables.sshPort);
  const exports = shellExports(cluster, variables);
  addOutput(stack, CLUSTER_OUTPUT, "Data about the cluster that the stack sock-shop reads", facts);
  addOutput(stack, "master_addresses", "Addresses of the masters", masters);
  addOutput(stack, "agent_addresses", "Addresses of the agents", agents);
  addOutput(stack, "ssh", "Opens a shell on the first master", ssh);
  addOutput(stack, "exports", 'KEY, MASTER and SLAVE0… for a shell: eval "$(…)"', exports);
}

/** The machines of a cluster, and their user. */
type Machines = Pick<HostCluster, "masters" | "agents" | "sshUser">;

/**
 * Path of a key, quoted as one word for a shell. `~/` becomes `$HOME/`, because shells do not expand `~` in quotes.
 *
 * @param path by default that of the stack's variable
 */
function quotedKey(path?: string): string {
  const file = path === undefined ? "var.private_key_file" : JSON.stringify(path);
  return `\${startswith(${file}, "~/") ? "\\"$HOME\\"" : ""}'\${replace(trimprefix(${file}, "~"), "'", "'\\\\''")}'`;
}

/** Command that opens a shell on the first master, through the bastion if there is one. */
function sshLineThrough(bastion: JumpHost | undefined, cluster: Machines, sshPort: number): string {
  const loginTo = ({
    host,
    port = sshPort,
    user = cluster.sshUser,
    privateKeyFile,
  }: Partial<JumpHost> = {}) => `-i ${quotedKey(privateKeyFile)} -p ${port} ${user}@${host}`;
  const login = loginTo(cluster.masters[0]);
  if (bastion === undefined) return `ssh ${login}`;
  // ProxyJump would not use the key for the bastion.
  const proxy = `'\${replace("ssh ${loginTo(bastion)} -W %h:%p", "'", "'\\\\''")}'`;
  return `ssh -o ProxyCommand=${proxy} ${login}`;
}

/** `export` lines for `eval`, with the variable names that the guide uses. */
export function shellExports(cluster: Machines, { sshPort }: { readonly sshPort: number }): string {
  const assignments = [
    `KEY=${quotedKey()}`,
    `SSH_PORT=${sshPort}`,
    `MASTER=${cluster.masters[0]?.host}`,
    ...cluster.agents.map(({ host }, index) => `SLAVE${index}=${host}`),
  ];
  return assignments.map((assignment) => `export ${assignment}`).join("\n");
}

/** Part of the output about the cluster from which the command `sock-shop` learns of the bastion. */
function bastionOutput(bastion: JumpHost | undefined, sshPort: number): Record<string, unknown> {
  if (bastion === undefined) return {};
  const { host, port = sshPort, user, privateKeyFile: key_file } = bastion;
  return { bastion: { host, port, user, key_file } };
}
