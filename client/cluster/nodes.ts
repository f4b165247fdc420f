import { TASK_DOMAIN } from "../../lib/contracts/task-domain";
import type { DeployedCluster } from "./deployed-cluster";
import {
  allHosts,
  type ClusterMachines,
  hostsByAddress,
  machineName,
  numberedNames,
  withMachineNames,
} from "./machine-names";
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
 * The host of a node, which is given by its name, by its number among the masters or agents, or by one of its addresses.
 *
 * @throws Error that lists all nodes, when this is none of them
 */
export async function resolveMachine(cluster: DeployedCluster, node: string): Promise<string> {
  const host = await findMachine(cluster, node);
  if (host !== undefined) return host;
  const names = allHosts(cluster).map((one) => machineName(cluster, one));
  throw new Error(
    `MACHINE must be one of ${names.join(", ")} or one of their addresses, got ${JSON.stringify(node)}`,
  );
}

/**
 * Like `hostOf`, but returns undefined if no node has this name or address.
 *
 * @throws Error with the message of ssh, if the outputs give this address to a node that accepts no login
 */
export async function findMachine(cluster: DeployedCluster, node: string): Promise<string | undefined> {
  const [hosts, numbered] = [allHosts(cluster), numberedNames(cluster)];
  const found =
    hosts.find((host) => machineName(cluster, host) === node) ??
    hosts.find((host) => [host, numbered.get(host)].includes(node));
  if (found !== undefined) return found;
  // Mesos knows machines by their private addresses
  const owner = hostsByAddress(cluster).get(node);
  const expected = owner === undefined ? [] : [owner];
  if (hosts.length === 1 && expected.length === 1) return expected[0];
  let failed: RemoteRun | undefined;
  // An address may have changed since the last deploy.
  for (const some of [expected, hosts.filter((host) => !expected.includes(host))]) {
    const results = await onEach(cluster, some, PRIVATE_ADDRESS);
    const match = results.find(({ stdout }) => stdout.trim() === node);
    if (match !== undefined) return match.host;
    failed ??= results.find(({ host, status }) => status !== 0 && expected.includes(host));
  }
  if (failed !== undefined)
    throw new Error(`cannot log in to ${machineName(cluster, node)}: ${failed.stderr}`);
  return undefined;
}

/** The replicas with the names of their agents in place of the addresses, for people. JSON has the addresses. */
export function withAgentNames(
  cluster: ClusterMachines,
  replicas: readonly ReplicaStatus[],
): ReplicaStatus[] {
  return replicas.map((replica) => ({
    ...replica,
    why: replica.why && withMachineNames(cluster, replica.why),
    mesos: replica.mesos.map((task) => ({ ...task, agent: machineName(cluster, task.agent) })),
  }));
}

/** Name of a service inside the cluster. */
export function serviceHost(service: string): string {
  return `${service}.${TASK_DOMAIN}`;
}
