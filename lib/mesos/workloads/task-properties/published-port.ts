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
 * Every agent with a router accepts it, and passes new connections to the healthy replicas in turn, or to all if the checks of all fail.
 * While none runs, clients get no answer. The task sees the agent's address, not the client's. Other tasks use its `hostName` instead.
 *
 * A TCP connection lasts as long as its replica and that agent. It may be idle for 5 days, or for 6000 seconds behind a
 * `NetworkLoadBalancer` (350 if UDP has the same port). A UDP client keeps its replica while that serves and packets come at least every
 * 30 seconds.
 */
export interface PublishedPort {
  /**
   * Port at which the cluster accepts connections, from 1 to 65535.
   *
   * It must not be one that the machines use: SSH, 80, 443, those of Mesos and Weave, or one in `hostPorts`. Port 53 is allowed, on AWS only
   * with a `NetworkLoadBalancer`.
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
}

/** A published port with its defaults, as the routers get it. */
export interface Forwarding {
  readonly port: number;
  /** `tcp` or `udp`. */
  readonly protocol: string;
  readonly taskPort: number;
  readonly cidrs: string[];
}

/** The properties of a task that name its ports. */
interface ListeningTask {
  readonly ports: readonly number[];
  readonly hostPorts: readonly number[];
  readonly publishedPorts?: readonly PublishedPort[];
}

/** The published ports of a task, with their defaults. */
export function forwardings({ publishedPorts = [] }: Pick<ListeningTask, "publishedPorts">): Forwarding[] {
  return publishedPorts.map(({ port, protocol, taskPort = port, cidrs }) => ({
    port,
    protocol: protocol === PortProtocol.UDP ? "udp" : "tcp",
    taskPort,
    cidrs,
  }));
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
