import { TASK_DOMAIN } from "../../lib/contracts/task-domain";
import type { DeployedCluster } from "./deployed-cluster";
import type { ReplicaStatus } from "./replicas";
import { onEach, type RemoteRun } from "./ssh/run";

/**
 * Shell command that prints the address at which other hosts of the cluster know this one. Our own nodes have noted theirs; on others, it
 * sends no packet.
 */
export const PRIVATE_ADDRESS =
  "{ sed -n 's/^NODE_ADDRESS=\"\\(.*\\)\"$/\\1/p' /etc/cdktf-mesos/facts.env 2>/dev/null | grep . || " +
  "ip -4 -oneline route get 192.0.2.1 | sed -n 's/.* src \\([0-9.]*\\).*/\\1/p'; }";

/**
 * The host of a node, which is given by its name, such as master-1, agent-2 or its own, or by one of its addresses.
 *
 * @throws Error that lists all nodes, when this is none of them
 */
export async function hostOf(cluster: DeployedCluster, node: string): Promise<string> {
  const host = await findHost(cluster, node);
  if (host !== undefined) return host;
  const names = nodeNames(cluster);
  throw new Error(
    `NODE must be one of ${[...names.values()].join(", ")} or one of their addresses, got ${JSON.stringify(node)}`,
  );
}

/**
 * Like `hostOf`, but returns undefined if no node has this name or address.
 *
 * @throws Error with the message of ssh, if the outputs give this address to a node that accepts no login
 */
export async function findHost(cluster: DeployedCluster, node: string): Promise<string | undefined> {
  const names = nodeNames(cluster);
  const hosts = [...names.keys()];
  const found =
    hosts.find((host) => cluster.ownLogins?.get(host)?.name === node) ??
    hosts.find((host) => [host, names.get(host)].includes(node));
  if (found !== undefined) return found;
  // Mesos and status know machines by their private addresses
  const [name, shown] = [namesByAddress(cluster).get(node), shownNames(cluster)];
  const expected = hosts.filter((host) => shown.get(host) === name);
  if (hosts.length === 1 && expected.length === 1) return expected[0];
  let failed: RemoteRun | undefined;
  // An address may have changed since the last deploy.
  for (const some of [expected, hosts.filter((host) => !expected.includes(host))]) {
    const answers = await onEach(cluster, some, PRIVATE_ADDRESS);
    const answered = answers.find(({ stdout }) => stdout.trim() === node);
    if (answered !== undefined) return answered.host;
    failed ??= answers.find(({ host, status }) => status !== 0 && expected.includes(host));
  }
  if (failed !== undefined) throw new Error(`cannot log in to ${name}: ${failed.stderr}`);
  return undefined;
}

/** Names of the nodes by their hosts: masters, then agents. One with both roles counts only as a master. */
export function nodeNames(cluster: DeployedCluster): ReadonlyMap<string, string> {
  return new Map([...numbered("master", cluster.masters), ...numbered("agent", plainAgents(cluster))]);
}

/** Like `nodeNames`, but a host with a name of its own keeps that. */
export function shownNames(cluster: DeployedCluster): ReadonlyMap<string, string> {
  return new Map(
    [...nodeNames(cluster)].map(([host, name]) => [host, cluster.ownLogins?.get(host)?.name ?? name]),
  );
}

/** Those names by the addresses that Mesos knows. Agents that AWS scales have none. */
export function namesByAddress(cluster: DeployedCluster): ReadonlyMap<string, string> {
  const names = shownNames(cluster);
  return new Map([...hostsByAddress(cluster)].map(([address, host]) => [address, names.get(host) ?? host]));
}

/** The hosts by the addresses that Mesos knows. */
export function hostsByAddress(cluster: DeployedCluster): ReadonlyMap<string, string> {
  const hosts = [...cluster.masters, ...cluster.agents];
  const addresses = cluster.nodeAddresses?.length === hosts.length ? cluster.nodeAddresses : hosts;
  return new Map(hosts.map((host, index) => [addresses[index] ?? host, host]));
}

/** The replicas with the names of their agents in place of the addresses. */
export function withAgentNames(
  cluster: DeployedCluster,
  replicas: readonly ReplicaStatus[],
): ReplicaStatus[] {
  const names = namesByAddress(cluster);
  return replicas.map((replica) => ({
    ...replica,
    mesos: replica.mesos.map((task) => ({ ...task, agent: names.get(task.agent) ?? task.agent })),
  }));
}

/** Each host once: the agents that are not masters, then the masters. */
export function agentsFirst(cluster: DeployedCluster): string[] {
  return [...plainAgents(cluster), ...cluster.masters];
}

function plainAgents({ masters, agents }: DeployedCluster): string[] {
  return agents.filter((host) => !masters.includes(host));
}

function numbered(role: string, hosts: readonly string[]): (readonly [string, string])[] {
  return hosts.map((host, index) => [host, `${role}-${index + 1}`]);
}

/** Name of a service inside the cluster. */
export function serviceHost(service: string): string {
  return `${service}.${TASK_DOMAIN}`;
}
