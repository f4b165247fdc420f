/** The names that a task in an application has besides those of its agent. */
import { containerNameIn, REPLICAS_PREFIX } from "../../../lib/contracts/container-format";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { Application, NamedTask } from "../../runtime/feed/network-tables";
import { isInReplicaRange, type Replica } from "../addresses/replica-addresses";
import type { Fixed } from "./cluster";
import { addHost, type Hosts } from "./hosts";

/** A task on this agent, which the masters may not know yet. */
export interface LocalTask {
  readonly address: string;
  readonly aliases: readonly string[];
  readonly service?: string;
}

/** The names of all services, and the lists of their replicas. */
export function serviceHosts(tasks: readonly NamedTask[], fixed: Fixed): Hosts {
  const hosts: Hosts = new Map();
  for (const [service, address] of fixed) addName(hosts, service, [address], []);
  for (const { service, addresses } of tasks) {
    if (service !== undefined) addName(hosts, service, fixedOf(fixed, service), addresses);
  }
  return hosts;
}

/** The same hosts in the domain of tasks. */
export function inTaskDomain(hosts: Hosts): Hosts {
  return new Map([...hosts].map(([name, addresses]) => [`${name}.${TASK_DOMAIN}`, addresses]));
}

/** The names and lists for the aliases of an application, given its tasks, and for its replicas that have names. */
export function aliasHosts(
  application: Application,
  tasks: readonly NamedTask[],
  fixed: Fixed,
  replicasOf: ReadonlyMap<string, readonly Replica[]>,
): Hosts {
  const hosts: Hosts = new Map();
  const declared = new Set(application.aliases);
  function add(aliases: readonly string[], service = "", replicas: readonly string[] = []): void {
    const stable = listedOf(replicasOf.get(service)) ?? fixedOf(fixed, service);
    for (const alias of aliases)
      if (!alias.startsWith(REPLICAS_PREFIX)) addName(hosts, alias, stable, replicas, declared);
  }
  add(application.aliases);
  for (const [service, ...aliases] of application.services) add(aliases, service);
  for (const { names = [], service, addresses } of tasks) add(names.slice(1), service, addresses);
  for (const { names, address, running } of application.services.flatMap(
    ([service = ""]) => replicasOf.get(service) ?? [],
  ))
    for (const name of names.filter((one) => !declared.has(one) && !fixed.has(one)))
      addName(hosts, name, address === undefined ? undefined : [address], running, declared);
  return hosts;
}

function fixedOf(fixed: Fixed, service: string): string[] | undefined {
  const address = fixed.get(service);
  return address === undefined ? undefined : [address];
}

/** The addresses of the replicas that run, or else that of the first. Undefined if there are none. */
function listedOf(replicas: readonly Replica[] = []): string[] | undefined {
  return [replicas.filter(({ running }) => running.length > 0), replicas]
    .map((some) => some.flatMap(({ address }) => address ?? []))
    .find((addresses) => addresses.length > 0);
}

/** @param taken aliases, which win over a list of the same name */
function addName(
  hosts: Hosts,
  name: string,
  fixed: readonly string[] | undefined,
  replicas: readonly string[],
  taken?: ReadonlySet<string>,
): void {
  addHost(hosts, name, fixed ?? replicas);
  if (!taken?.has(`tasks.${name}`)) addHost(hosts, `tasks.${name}`, replicas);
}

/** The names that differ for one task. Programs bind to their own names, so these have its address at once, and never a fixed one. */
export function ownHosts(
  { address, aliases, service }: LocalTask,
  ofApplication: Hosts,
  fixed: Fixed,
  replicas: readonly Replica[] = [],
): Hosts {
  const hosts: Hosts = new Map();
  const allFixed = new Set(fixed.values());
  const self = replicas.find(({ running }) => running.includes(address));
  // Peers get each other's own addresses. A task that is not listed yet cannot tell them from the one that it replaces.
  const peers = self === undefined ? [] : replicas.flatMap((one) => (one === self ? [] : one.running));
  const listsPeers = self !== undefined || containerNameIn(aliases) !== undefined;
  for (const name of self?.names ?? [])
    if (self?.address !== undefined && ofApplication.get(name)?.has(self.address))
      addHost(hosts, name, [address]);
  for (const alias of aliases.filter((one) => !one.startsWith(REPLICAS_PREFIX))) {
    const listed = [...(ofApplication.get(alias) ?? [])];
    const others = listsPeers && listed.some(isInReplicaRange) ? peers : listed;
    addHost(hosts, alias, others.some((one) => allFixed.has(one)) ? [address] : [address, ...others]);
  }
  if (service !== undefined && fixed.has(service)) {
    if (!ofApplication.has(service)) addHost(hosts, service, [address]);
    addHost(hosts, `${service}.${TASK_DOMAIN}`, [address]);
  }
  return hosts;
}
