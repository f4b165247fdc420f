/** The connections that must and must not work, by docs/isolation.md and the comments of the properties. It uses no code of the launcher. */
import { DNS_PORT, METRICS_PORT, PORT_RULES, type Role, ROUTER_PORTS } from "../../../lib/contracts/ports";
import { ClusterAccess, Protection } from "../../../lib/task/properties/protection-options";
import { PortProtocol } from "../../../lib/task/properties/published-port";
import type { Service } from "./declared";

export type Services = Readonly<Record<string, Service>>;

/** A port, and the protocol by which a task tries it. */
export interface Port {
  readonly protocol: string;
  readonly port: number;
}

/** A machine, as seen from a task. */
export interface SeenMachine {
  readonly role: Role;
  /** Whether the task runs on it. */
  readonly isOwn: boolean;
}

export function isEnforced({ protection = Protection.ENFORCE }: Service = {}): boolean {
  return protection === Protection.ENFORCE;
}

/** Whether a task may connect to a port of another. */
export function reachesTask(services: Services, from: string, to: string, { protocol, port }: Port): boolean {
  const [source = {}, target = {}] = [services[from], services[to]];
  const { links = [], networks = [] } = source;
  const isUdp = protocol === "udp";
  const isLinked = links.some(
    (link) => link.taskName === to && link.port === port && (link.protocol === PortProtocol.UDP) === isUdp,
  );
  const sameApplication = from.split("-")[0] === to.split("-")[0];
  const sharesNetwork = sameApplication && networks.some((name) => target.networks?.includes(name));
  // `hostPorts` are ports of a machine, too.
  const isOpen = !isEnforced(target) && (target.hostPorts === undefined || reachesAllMachines(source));
  return isOpen || isLinked || sharesNetwork;
}

function reachesAllMachines(service: Service): boolean {
  return !isEnforced(service) || service.clusterAccess?.includes(ClusterAccess.MACHINES) === true;
}

/** Whether a task may connect to a port of a machine. */
export function reachesMachine(
  service: Service = {},
  { isOwn }: SeenMachine,
  { protocol, port }: Port,
): boolean {
  const has = (access: ClusterAccess) => service.clusterAccess?.includes(access) === true;
  if (reachesAllMachines(service) || port === DNS_PORT) return true;
  if (protocol !== "tcp") return false;
  if (port === METRICS_PORT) return isOwn && has(ClusterAccess.METRICS);
  return has(ClusterAccess.ROUTES) && ROUTER_PORTS.some((one) => one.port === port);
}

/** Whether a machine has a server at this port for an agent's tasks. Of its other ports, a firewall may close any. */
export function isServed({ role, isOwn }: SeenMachine, { protocol, port }: Port): boolean {
  if (isOwn && [DNS_PORT, METRICS_PORT].includes(port)) return true;
  if (role === "agents" && protocol === "tcp" && port === ROUTER_PORTS[0].port) return true;
  return PORT_RULES.some(
    ({ from, to, protocol: its, ports }) =>
      from.includes("agents") && to === role && its === protocol && ports?.[0] === port,
  );
}
