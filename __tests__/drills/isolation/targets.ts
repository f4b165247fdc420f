/** The addresses and ports that the probes try. */
import * as table from "../../../lib/contracts/ports";
import type { LabMachine } from "../../../simulation/lab";
import { type LabCluster, mustSucceed } from "../lab-cluster";
import { PORTS } from "./declared";
import type { Port, Services } from "./expected";

/** A port at an address. `probe.js` has the kinds. */
export interface Target extends Port {
  readonly kind: "tcp" | "udp" | "held" | "connect" | "send";
  readonly host: string;
}

/** A machine with all its addresses: its own, and those of its bridge. */
export interface Node {
  readonly machine: LabMachine;
  readonly role: table.Role;
  readonly addresses: readonly string[];
}

export const LOOPBACK = "127.0.0.1";

export const textOf = ({ kind, host, port }: Target): string => `${kind} ${host} ${port}`;

export function parseTarget(text: string): Target {
  const [kind, host = "", port] = text.split(" ") as [Target["kind"], string, string];
  return { kind, host, port: Number(port), protocol: ["udp", "send"].includes(kind) ? "udp" : "tcp" };
}

export const isLinkLocal = (host: string): boolean => host.startsWith("fe80:");

/** Every port of the table of ports. */
const MACHINE_PORTS: readonly Port[] = [
  ...table.PORT_RULES.flatMap(({ protocol, ports: [first, last] = [0, -1] }) =>
    Array.from({ length: last - first + 1 }, (_, index) => ({ protocol, port: first + index })),
  ),
  ...table.LOCAL_PORTS,
  ...[table.SSH_PORT, table.BALANCED_DNS_PORT, ...table.ROUTER_PORTS.map(({ port }) => port)].map((port) => ({
    protocol: "tcp",
    port,
  })),
];

/** The ports of a task at one of its addresses. */
export function taskTargets(host: string, ports: readonly number[] = PORTS): Target[] {
  const udp = isLinkLocal(host) ? [] : [`udp ${host} ${ports[0]}`];
  return [...ports.map((port) => `tcp ${host} ${port}`), ...udp].map(parseTarget);
}

/** The ports of the cluster at one address of a machine. */
export function machineTargets(host: string): Target[] {
  return MACHINE_PORTS.flatMap(({ protocol, port }): Target[] => {
    if (protocol === "tcp") return [{ kind: "connect", host, protocol, port }];
    return isLinkLocal(host)
      ? []
      : [{ kind: port === table.DNS_PORT ? "udp" : "send", host, protocol, port }];
  });
}

/** The `hostPorts` of all tasks at one address of an agent. */
export function hostTargets(host: string, services: Services): Target[] {
  return Object.values(services).flatMap(({ hostPorts }) => (hostPorts ? taskTargets(host, hostPorts) : []));
}

/** @throws Error if a machine has no address on its bridge */
export function readNodes(cluster: LabCluster): Promise<Node[]> {
  return Promise.all(
    cluster.all.map(async (machine): Promise<Node> => {
      const shown = await mustSucceed(machine, "ip", "-oneline", "address", "show", "weave");
      const bridge = [...shown.matchAll(/ inet6? ([^/]+)/g)].map(([, address = ""]) => address);
      if (bridge.length === 0)
        throw new Error(`the bridge of ${machine.address} must have an address, got none`);
      const role = cluster.masters.includes(machine) ? "masters" : "agents";
      return { machine, role, addresses: [machine.address, ...bridge] };
    }),
  );
}
