/**
 * The records that an agent answers: those of Mesos-DNS, the fixed addresses of services, and the lists of their replicas.
 *
 * @see https://github.com/AVENTER-UG/mesos-dns/blob/v0.9.0/docs/docs/naming.md
 */
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import type { NamedProcess, NamedTask } from "../../runtime/feed/network-tables";
import type { Cluster, Fixed } from "./cluster";
import { addHost, type Hosts } from "./hosts";
import { frameworkLabels, isDnsName, labelOf, taskSuffix } from "./labels";

export const DOMAIN = "weave.local";

const LAST_PORT = 65535;
const PROTOCOLS = ["tcp", "udp"];

export interface Zone {
  readonly hosts: Hosts;
  /** The SRV records, as lines of dnsmasq's configuration. */
  readonly services: Set<string>;
}

export interface ZoneContext {
  /** The address of this agent. */
  readonly address: string;
  readonly masters: readonly string[];
  /** The addresses of the frameworks that have given a host name, by that name. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
}

/** Names with several addresses come first: dnsmasq rotates those of a name only if it is the first name of all of them, or of none. */
export function zoneOf({ tasks, processes }: Cluster, fixed: Fixed, around: ZoneContext): Zone {
  const zone: Zone = { hosts: new Map(), services: new Set() };
  for (const process of processes.values()) addProcess(zone, process, around);
  for (const task of tasks.values()) {
    const agent = processes.get(task.agent);
    if (agent === undefined) continue;
    if (task.service !== undefined) addReplicas(zone, task.service, task.addresses);
    addTask(zone, task, labelOf(task.name), agent.host);
    // A name for service discovery also works as it was written.
    if (task.ports !== undefined && task.name !== labelOf(task.name))
      addTask(zone, task, task.name, agent.host);
  }
  for (const [service, address] of fixed) {
    zone.hosts.delete(`${service}.${TASK_DOMAIN}`);
    addHost(zone.hosts, `${service}.${TASK_DOMAIN}`, [address]);
    addReplicas(zone, service, []);
  }
  addHost(zone.hosts, `ns1.${DOMAIN}`, [around.address]);
  return zone;
}

/** The short name needs its own record, because musl adds no search domain to a name with a dot, and glibc asks the outside first. */
function addReplicas({ hosts }: Zone, service: string, addresses: readonly string[]): void {
  addHost(hosts, `tasks.${service}`, addresses);
  addHost(hosts, `tasks.${service}.${TASK_DOMAIN}`, addresses);
}

function addProcess(zone: Zone, process: NamedProcess, { masters, resolved }: ZoneContext): void {
  const { host, port } = process;
  if (process.kind === "agent") {
    addHost(zone.hosts, `slave.${DOMAIN}`, [host]);
    addService(zone, `_slave._tcp.${DOMAIN}`, `slave.${DOMAIN}`, port);
  } else if (process.kind === "framework") {
    const name = `${frameworkLabels(process.name)}.${DOMAIN}`;
    addHost(zone.hosts, name, resolved.get(host) ?? [host]);
    addService(zone, `_framework._tcp.${name}`, name, port);
  } else {
    const all = [...new Set([host, ...masters])];
    addHost(zone.hosts, `master.${DOMAIN}`, all);
    addHost(zone.hosts, `leader.${DOMAIN}`, [host]);
    all.forEach((master, index) => addHost(zone.hosts, `master${index}.${DOMAIN}`, [master]));
    for (const protocol of PROTOCOLS)
      addService(zone, `_leader._${protocol}.${DOMAIN}`, `leader.${DOMAIN}`, port);
  }
}

function addTask(zone: Zone, task: NamedTask, name: string, agentAddress: string): void {
  const framework = frameworkLabels(task.framework);
  const [ofTask, ofAgent] = [`${framework}.${DOMAIN}`, `${framework}.slave.${DOMAIN}`];
  const unique = `${name}-${taskSuffix(task.id, task.agent)}`;
  for (const label of [name, unique]) {
    addHost(zone.hosts, `${label}.${ofTask}`, task.addresses);
    addHost(zone.hosts, `${label}.${ofAgent}`, [agentAddress]);
  }
  for (const domain of [ofTask, ofAgent]) {
    for (const port of task.ports ?? []) {
      for (const service of serviceNames(name, labelOf(port.protocol ?? ""), labelOf(port.name ?? "")))
        addService(zone, `${service}.${domain}`, `${unique}.${domain}`, port.number);
    }
    if (domain === ofTask && task.ports !== undefined) continue;
    for (const port of portsIn(task.hostPorts)) {
      for (const service of serviceNames(name))
        addService(zone, `${service}.${domain}`, `${unique}.${ofAgent}`, port);
    }
  }
}

function* portsIn(ranges = ""): Iterable<number> {
  for (const [, first, last] of ranges.matchAll(/(\d+)-(\d+)/g)) {
    for (let port = Number(first); port <= Math.min(Number(last), LAST_PORT); port++) yield port;
  }
}

function serviceNames(task: string, protocol = "", port = ""): string[] {
  const names = (protocol === "" ? PROTOCOLS : [protocol]).map((one) => `_${task}._${one}`);
  return port === "" ? names : [...names, ...names.map((name) => `_${port}.${name}`)];
}

function addService({ services }: Zone, name: string, target: string, port: number | undefined): void {
  if (port === undefined || port > LAST_PORT || !isDnsName(name) || !isDnsName(target)) return;
  services.add(`srv-host=${name},${target},${port},0,1\n`);
}
