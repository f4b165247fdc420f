/** The names that a task in an application has besides those of its agent. */
import type { Application, NamedTask } from "../../launcher/names/tables";
import { TASK_DOMAIN } from "../../lib/mesos/workloads/task-definitions/task-domain";
import type { Fixed } from "./cluster";
import { addHost, type Hosts } from "./hosts";

/** A task on this agent, which the masters may not know yet. */
export interface Member {
  readonly address: string;
  readonly aliases: readonly string[];
  readonly service?: string;
}

/** The names of all services, and the lists of their replicas. */
export function serviceHosts(tasks: readonly NamedTask[], fixed: Fixed): Hosts {
  const hosts: Hosts = new Map();
  for (const [service, address] of fixed) addName(hosts, service, address, []);
  for (const { service, addresses } of tasks) {
    if (service !== undefined) addName(hosts, service, fixed.get(service), addresses);
  }
  return hosts;
}

/** The same for the aliases of an application, given its tasks. */
export function aliasHosts(application: Application, tasks: readonly NamedTask[], fixed: Fixed): Hosts {
  const hosts: Hosts = new Map();
  const declared = new Set(application.aliases);
  function add(aliases: readonly string[], service = "", replicas: readonly string[] = []): void {
    for (const alias of aliases) addName(hosts, alias, fixed.get(service), replicas, declared);
  }
  add(application.aliases);
  for (const [service, ...aliases] of application.services) add(aliases, service);
  for (const { names = [], service, addresses } of tasks) add(names.slice(1), service, addresses);
  return hosts;
}

/** @param taken aliases, which win over a list of the same name */
function addName(
  hosts: Hosts,
  name: string,
  fixed: string | undefined,
  replicas: readonly string[],
  taken?: ReadonlySet<string>,
): void {
  addHost(hosts, name, fixed === undefined ? replicas : [fixed]);
  if (!taken?.has(`tasks.${name}`)) addHost(hosts, `tasks.${name}`, replicas);
}

/** The names that differ for one task. Programs bind to their own names, so these have its address at once, and never a fixed one. */
export function ownHosts({ address, aliases, service }: Member, ofApplication: Hosts, fixed: Fixed): Hosts {
  const hosts: Hosts = new Map();
  const allFixed = new Set(fixed.values());
  for (const alias of aliases) {
    const others = [...(ofApplication.get(alias) ?? [])];
    addHost(hosts, alias, others.some((one) => allFixed.has(one)) ? [address] : [address, ...others]);
  }
  if (service !== undefined && fixed.has(service)) {
    if (!ofApplication.has(service)) addHost(hosts, service, [address]);
    addHost(hosts, `${service}.${TASK_DOMAIN}`, [address]);
  }
  return hosts;
}
