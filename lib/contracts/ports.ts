/** Role of machines in a cluster. */
export type Role = "masters" | "agents";

/** Traffic that machines of some roles may send to another role. */
export interface PortRule {
  /** Part of the construct ids of its rules. It must never change. */
  readonly id: string;
  /** `tcp`, `udp`, or a protocol's number. */
  readonly protocol: string;
  /** First and last port; `undefined` where the protocol has none. */
  readonly ports?: readonly [first: number, last: number];
  readonly from: readonly Role[];
  readonly to: Role;
  /** Description of the rule in AWS: letters, digits, spaces and some punctuation, but no apostrophe. */
  readonly why: string;
}

/** Port of a Mesos master. */
export const MESOS_MASTER_PORT = 5050;

/** Port of a Mesos agent. */
export const MESOS_AGENT_PORT = 5051;

/** Port where the launcher of a master serves the feed that agents follow. On loopback it stays free for `ServiceCheck`'s tunnel. */
export const FEED_PORT = 5052;

/** Port where ZooKeeper serves its clients. */
export const ZOOKEEPER_PORT = 2181;

/** Loopback address where `mesos-execute` listens, at a random port. Nothing else uses it, so `master-ports.nft` can close all of it. */
export const EXECUTE_ADDRESS = "127.50.50.1";

/** Default port of SSH servers. */
export const SSH_PORT = 22;

/** Port of DNS servers, such as the one on each agent. */
export const DNS_PORT = 53;

/** Address of the name server of a task in an application, as in Docker. */
export const APPLICATION_DNS = "127.0.0.11";

/** Addresses of the two name servers on each agent that have the records of the cluster. */
export const RECORD_SERVERS: readonly string[] = ["127.53.0.1", "127.53.0.2"];

/** Port of the agents to which a network load balancer sends a published port 53, so that their name server stays closed. */
export const BALANCED_DNS_PORT = 6785;

/** Port where an agent serves the metrics of Mesos and Weave to its own tasks. */
export const METRICS_PORT = 6781;

/** UDP port of Weave's fast data path, which is VXLAN. */
export const FAST_PATH_PORT = 6784;

/**
 * The interfaces at which packets from Weave's network arrive, as a set of nftables. `datapath` is the switch of the fast data path. It
 * gets broadcasts, and the packets of anyone to whom it has answered ARP.
 */
export const WEAVE_INTERFACES = '{ "weave", "datapath" }';

/** A TCP port of the agents that is open to networks. */
export interface OpenPort {
  readonly id: string;
  readonly port: number;
  readonly cidrs: string[];
  readonly why: string;
}

/** Ports at which the router of an agent serves the routes. Their ids are part of construct ids. */
export const ROUTER_PORTS = [
  { id: "RoutesHttp", port: 80, why: "the routes over HTTP" },
  { id: "RoutesHttps", port: 443, why: "the routes over HTTPS" },
] as const;

/** A port that only the machine itself may reach, and its purpose. */
export interface LocalPort {
  readonly protocol: string;
  readonly port: number;
  readonly why: string;
}

/** Ports that machines use or keep free for themselves, and that no other machine may reach. */
export const LOCAL_PORTS: readonly LocalPort[] = [
  { protocol: "tcp", port: 6784, why: "Weave's API, which asks for no password" },
  {
    protocol: "tcp",
    port: METRICS_PORT,
    why: "metrics of Mesos and Weave, which every agent has for its own tasks",
  },
  { protocol: "tcp", port: 6782, why: "status and metrics of Weave" },
  { protocol: "tcp", port: 53, why: "the name server, which every agent runs for itself" },
  { protocol: "udp", port: 53, why: "the name server, which every agent runs for itself" },
  { protocol: "tcp", port: 8123, why: "the HTTP interface of Mesos-DNS, which asks for no password" },
];

/**
 * All traffic between the machines of a cluster. Nothing else may pass between them, and none of it from outside.
 *
 * @see https://mesos.apache.org/documentation/latest/operational-guide/
 * @see https://github.com/weaveworks/weave/blob/master/site/faq.md
 */
export const PORT_RULES: readonly PortRule[] = [
  {
    id: "MesosMaster",
    protocol: "tcp",
    ports: [MESOS_MASTER_PORT, MESOS_MASTER_PORT],
    from: ["masters", "agents"],
    to: "masters",
    why: "Mesos masters replicate their log, mesos-execute and Mesos-DNS ask the leader, agents register",
  },
  {
    id: "Feed",
    protocol: "tcp",
    ports: [FEED_PORT, FEED_PORT],
    from: ["masters", "agents"],
    to: "masters",
    why: "agents follow the feed of the launchers, and masters ask what the agents have applied",
  },
  {
    id: "ZooKeeper",
    protocol: "tcp",
    ports: [ZOOKEEPER_PORT, ZOOKEEPER_PORT],
    from: ["masters", "agents"],
    to: "masters",
    why: "ZooKeeper clients find the leading master",
  },
  {
    id: "ZooKeeperPeer",
    protocol: "tcp",
    ports: [2888, 2888],
    from: ["masters"],
    to: "masters",
    why: "ZooKeeper followers follow their leader",
  },
  {
    id: "ZooKeeperElection",
    protocol: "tcp",
    ports: [3888, 3888],
    from: ["masters"],
    to: "masters",
    why: "ZooKeeper servers elect a leader",
  },
  {
    id: "MesosAgent",
    protocol: "tcp",
    ports: [MESOS_AGENT_PORT, MESOS_AGENT_PORT],
    from: ["masters"],
    to: "agents",
    why: "Mesos masters talk back to agents, launchers read what a failed task printed",
  },
  ...(["masters", "agents"] as const).flatMap(weaveRules),
];

function weaveRules(to: Role): PortRule[] {
  const weave = { from: ["masters", "agents"], to } as const;
  return [
    {
      id: "WeaveControl",
      protocol: "tcp",
      ports: [6783, 6783],
      why: "Weave peers exchange topology and address ranges",
      ...weave,
    },
    {
      id: "WeaveData",
      protocol: "udp",
      ports: [6783, FAST_PATH_PORT],
      why: "Weave carries the packets of tasks between machines",
      ...weave,
    },
    { id: "WeaveEncryptedData", protocol: "50", why: "Weave encrypts its fast data path with ESP", ...weave },
  ];
}

/** The TCP ports that only masters have. Where masters run tasks, `master-ports.nft` closes them to all tasks. */
export const MASTER_PORTS: readonly number[] = PORT_RULES.flatMap(({ id, to, ports }) =>
  to === "masters" && ports !== undefined && !id.startsWith("Weave") ? ports[0] : [],
).sort((one, other) => one - other);

/** The rules whose ports programs may not open or publish. That of the feed is free on agents, where released programs may use it. */
export const RESERVED_RULES = PORT_RULES.filter(({ id }) => id !== "Feed");

/**
 * Purpose for which the machines of a cluster use a port themselves; `undefined` if they do not use it.
 *
 * @param onMasters whether masters are among the agents
 */
export function usedFor(port: number, protocol = "tcp", onMasters = false): string | undefined {
  const between = (onMasters ? PORT_RULES : RESERVED_RULES).find(
    ({ protocol: its, ports: [first, last] = [0, 0] }) => its === protocol && first <= port && port <= last,
  );
  return (between ?? LOCAL_PORTS.find((local) => local.protocol === protocol && local.port === port))?.why;
}
