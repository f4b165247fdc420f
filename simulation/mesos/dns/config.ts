import * as fs from "node:fs";
import type { Credential } from "../http/basic-auth";

/** The settings of Mesos-DNS on which its answers depend. */
export interface DnsConfig {
  /** `host:port` of each, asked in this order. */
  readonly masters: readonly string[];
  /** URL of the masters' path in ZooKeeper; overrides `masters`. */
  readonly zk?: string;
  /** How long ZooKeeper may show no leader before the program ends, in seconds; 0 for any time. */
  readonly zkDetectionTimeout: number;
  /** How long a master may take to answer, in seconds. */
  readonly stateTimeoutSeconds: number;
  readonly domain: string;
  readonly listener: string;
  readonly port: number;
  /** DNS servers for all names outside `domain`. */
  readonly resolvers: readonly string[];
  readonly refreshSeconds: number;
  readonly ttl: number;
  /** How long a resolver may take, in seconds. */
  readonly timeout: number;
  /** Sources of a task's address, in order; the first one that has an address is used. */
  readonly IPSources: readonly string[];
  readonly mesosAuthentication: string;
  readonly mesosCredentials?: Credential;
  readonly mesosHTTPSOn?: boolean;
  readonly caCertFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly httpon: boolean;
  readonly SOAMname: string;
  readonly SOARname: string;
}

/** Defaults of Mesos-DNS. */
export const DNS_DEFAULTS: DnsConfig = {
  masters: [],
  zkDetectionTimeout: 30,
  stateTimeoutSeconds: 300,
  domain: "mesos",
  listener: "0.0.0.0",
  port: 53,
  resolvers: [],
  refreshSeconds: 60,
  ttl: 60,
  timeout: 5,
  IPSources: ["netinfo", "mesos", "host"],
  mesosAuthentication: "",
  httpon: true,
  SOAMname: "ns1.mesos",
  SOARname: "root.ns1.mesos",
};

/**
 * Reads the file of `-config`.
 *
 * @throws Error when it cannot be used
 */
export function readConfig(file: string): DnsConfig {
  const given = JSON.parse(fs.readFileSync(file, "utf8")) as Partial<DnsConfig>;
  const config: DnsConfig = { ...DNS_DEFAULTS, ...given };
  if (config.masters.length === 0 && config.zk === undefined)
    throw new Error("Specify mesos masters or zookeeper in config.json");
  if (config.resolvers.length === 0) throw new Error("Resolvers validation failed: no resolvers");
  return config;
}
