/** The one name of each machine: all output uses it, and `ssh NAME` takes it. */
import type { ClusterOutput, MachineOutput } from "../../lib/contracts/output-format";

/** The part of a `DeployedCluster` from which the names of its machines follow. */
export interface ClusterMachines {
  /** Hosts of the masters. A host is an address, or the name of a machine that shares its address with another. */
  readonly masters: readonly string[];
  /** A machine with both roles is in both lists. */
  readonly agents: readonly string[];
  /** Addresses by which Mesos knows the masters, and then the agents, if the stack names them. */
  readonly nodeAddresses?: readonly string[];
  /** Machines with a name, port, user or key of their own, by host; absent if there are none. */
  readonly ownLogins?: ReadonlyMap<string, MachineOutput>;
  /** Names that follow neither from these lists nor from `ownLogins`, by host. Read them with `machineName`. */
  readonly names?: ReadonlyMap<string, string>;
}

/** A table of a thousand agents looks up a name for each row. */
const cache = new WeakMap<ClusterMachines, ReadonlyMap<string, string>>();

/**
 * The name of a machine: the `name` of a host of your own, or else like `master-1`, `agent-2` or `agent-big-1`. A machine with both
 * roles has its name as a master. One that the outputs do not list, such as an agent that AWS scales, has only its address.
 *
 * @param host its host, or the address by which Mesos knows it
 */
export function machineName(cluster: ClusterMachines, host: string): string {
  if (!cache.has(cluster)) cache.set(cluster, namesOf(cluster));
  return cache.get(cluster)?.get(host) ?? host;
}

/** A text from a launcher, which knows machines only by their addresses, with their names. URLs and addresses with ports stay. */
export function withMachineNames(cluster: ClusterMachines, text: string): string {
  return text.replace(/(?<![\w./@=-])\d+(?:\.\d+){3}(?![\w/-]|[.:]\w)/g, (address) =>
    cluster.nodeAddresses?.includes(address) ? machineName(cluster, address) : address,
  );
}

/** A cluster with only some of its masters, which keep their names. */
export function withMasters<Cluster extends ClusterMachines>(
  cluster: Cluster,
  masters: readonly string[],
): Cluster {
  return { ...cluster, masters, names: namesOf(cluster) };
}

function namesOf(cluster: ClusterMachines): ReadonlyMap<string, string> {
  const given = new Map(cluster.names);
  for (const [host, { name, host: address }] of cluster.ownLogins ?? [])
    if (name !== undefined && name !== address) given.set(host, name);
  const taken = new Set(given.values());
  // `ssh agent-1` leads to a host whose own name that is, and not to the first agent.
  const numbered = [...numberedNames(cluster)].filter(([, name]) => !taken.has(name));
  const byHost = new Map([...numbered, ...given]);
  const byAddress = [...hostsByAddress(cluster)].map(
    ([address, host]) => [address, byHost.get(host) ?? host] as const,
  );
  return new Map([...byAddress, ...byHost]);
}

/** Names by the places in the lists of masters and agents. Commands also accept these for machines that have another name. */
export function numberedNames(cluster: ClusterMachines): ReadonlyMap<string, string> {
  const numbered = (role: string, hosts: readonly string[]) =>
    hosts.map((host, index) => [host, `${role}-${index + 1}`] as const);
  return new Map([...numbered("master", cluster.masters), ...numbered("agent", plainAgents(cluster))]);
}

/** The name of a machine on AWS, whose tag `Name` begins with that of its cluster. */
export function nameInTag(cluster: string | undefined, tag: string): string {
  return tag.startsWith(`${cluster}-`) ? tag.slice(`${cluster}-`.length) : tag;
}

/** The hosts by the addresses that Mesos knows. */
export function hostsByAddress(cluster: ClusterMachines): ReadonlyMap<string, string> {
  const hosts = [...cluster.masters, ...cluster.agents];
  const addresses = cluster.nodeAddresses?.length === hosts.length ? cluster.nodeAddresses : hosts;
  return new Map(hosts.map((host, index) => [addresses[index] ?? host, host]));
}

/** Each host once: the masters, then the other agents. */
export function allHosts(cluster: ClusterMachines): string[] {
  return [...cluster.masters, ...plainAgents(cluster)];
}

/** Each host once: the agents that are not masters, then the masters. */
export function agentsFirst(cluster: ClusterMachines): string[] {
  return [...plainAgents(cluster), ...cluster.masters];
}

function plainAgents({ masters, agents }: ClusterMachines): string[] {
  return agents.filter((host) => !masters.includes(host));
}

/** The machines in the output of a cluster. */
export function machinesIn({ masters, agents, node_addresses }: ClusterOutput): ClusterMachines {
  const machines = [...masters, ...agents];
  const hostOf = (machine: MachineOutput) => hostAmong(machines, machine);
  const own = machines.filter((one) => (one.name ?? one.port ?? one.user ?? one.key_file) !== undefined);
  const grouped = agents.flatMap(({ host, name_in_group: name }) => (name ? [[host, name] as const] : []));
  return {
    masters: masters.map(hostOf),
    agents: agents.map(hostOf),
    nodeAddresses: node_addresses,
    ...(own.length > 0 && { ownLogins: new Map(own.map((one) => [hostOf(one), one])) }),
    ...(grouped.length > 0 && { names: new Map(grouped) }),
  };
}

/** The address of a machine, or its name if the address could mean another one. */
export function hostAmong(machines: readonly MachineOutput[], machine: MachineOutput): string {
  const { host, name } = machine;
  if (name === undefined) return host;
  return machines.some((other) => other.name !== name && [other.host, other.name].includes(host))
    ? name
    : host;
}
