import { ROUTER_PORTS } from "../../contracts/ports";
import type { Forwarding } from "../../contracts/summary-format";

/** Protocol of a published port. */
export enum PortProtocol {
  /** Connections, as of databases, SSH and MQTT. */
  TCP = 0,
  /** Datagrams, as of DNS and games. */
  UDP = 1,
}

/**
 * A port of the cluster that forwards to a port of a task, wherever it runs.
 *
 * Every agent with a router accepts it, and passes new connections to the healthy replicas round-robin, or to all if all are unhealthy.
 * While none runs, clients get no answer. Without `keepClientAddress`, the task sees the agent's address. Other tasks use its `hostName` instead.
 *
 * A TCP connection lasts as long as its replica and that agent. On AWS, it may be idle for only 350 seconds if the agent's type has
 * Nitro v6, as M8a has, or if a `NetworkLoadBalancer` has UDP on the same port. Otherwise the limit is 6000 seconds behind that balancer,
 * and 5 days without it. Keep-alive packets count as traffic.
 *
 * A UDP client keeps its replica while that serves and packets come at least every 30 seconds.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ConnectionTrackingConfiguration.html
 */
export interface PublishedPort {
  /**
   * Port at which the cluster accepts connections, from 1 to 65535.
   *
   * It must not be one that the machines use: SSH, those of Mesos and Weave, or one in `hostPorts`. Port 53 is allowed, on AWS only
   * with a `NetworkLoadBalancer`. Ports 80 and 443 need `keepClientAddress`, and a cluster without routes or a load balancer.
   */
  readonly port: number;
  /** Networks that may connect, like `203.0.113.0/24`, from 1 to 1000; `0.0.0.0/0` is everyone. Removing one ends its connections. */
  readonly cidrs: string[];
  /**
   * Port at which the task listens. It counts as one of its `ports`.
   *
   * @default - the same as `port`
   */
  readonly taskPort?: number;
  /**
   * Its protocol. For both, publish the port twice.
   *
   * @default PortProtocol.TCP
   */
  readonly protocol?: PortProtocol;
  /**
   * Whether the task sees the client's address. The port then answers only on the agents that run a replica. The task must have an
   * `application`, as all services of a Compose file do.
   *
   * @default false
   */
  readonly keepClientAddress?: boolean;
}

/** Marks a port from the `ports` of a Compose file. */
export const FROM_FILE = Symbol("from a file");

/** A published port that may come from a Compose file. */
export interface FilePort extends PublishedPort {
  readonly [FROM_FILE]?: { readonly hosts: readonly string[] };
}

/** Whether a port is one at which the routers would serve routes. */
export function isWebPort({ port }: { readonly port: number }): boolean {
  return ROUTER_PORTS.some((one) => one.port === port);
}

/** The properties of a task that name its ports. */
interface ListeningTask {
  readonly ports: readonly number[];
  readonly hostPorts: readonly number[];
  readonly publishedPorts?: readonly FilePort[];
}

/** The published ports of a task, with their defaults. */
export function forwardings({ publishedPorts = [] }: Pick<ListeningTask, "publishedPorts">): Forwarding[] {
  return publishedPorts.map(
    ({ port, protocol, taskPort = port, cidrs, keepClientAddress, [FROM_FILE]: file }) => ({
      port,
      protocol: protocol === PortProtocol.UDP ? "udp" : "tcp",
      taskPort,
      cidrs,
      ...(keepClientAddress && { keepClientAddress }),
      ...(file !== undefined && file.hosts.length > 0 && { hosts: file.hosts }),
    }),
  );
}

/** The ports of a protocol at which a task listens for its published ones. They are sorted, so another order restarts nothing. */
export function publishedTaskPorts(task: Pick<ListeningTask, "publishedPorts">, protocol: string): number[] {
  const ports = forwardings(task).flatMap((one) => (one.protocol === protocol ? one.taskPort : []));
  return [...new Set(ports)].sort((one, other) => one - other);
}

/** Every port that a link to a task may name. */
export function listenedPorts(task: ListeningTask): number[] {
  const tcp = [...task.ports, ...task.hostPorts];
  return [...tcp, ...publishedTaskPorts(task, "udp").filter((port) => !tcp.includes(port))];
}
