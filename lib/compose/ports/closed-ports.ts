/** The reasons why a port that a Compose file publishes stays closed. */
import type { Routers } from "../../mesos/access/routes/routers";
import { DNS_PORT } from "../../mesos/node/ports";
import { isWebPort } from "../../mesos/workloads/task-properties/published-port";
import { purposeOf } from "../../mesos/workloads/task-properties/published-port-checks";
import type { ComposeService } from "../planning/service";
import { isEverywhere } from "../proxies/recognition";
import type { Port } from "../reading/model";

/** The facts beside a service that decide on its ports. */
export interface PortContext {
  readonly cidrs: readonly string[];
  /** Whether any service of the application has a route. */
  readonly hasRoutes: boolean;
  readonly isOnAws: boolean;
  readonly routers?: Routers;
}

/** Why a port stays closed. */
export interface Closure {
  /** Follows "because". */
  readonly reason: string;
  /** Given if the user probably wants the port open. */
  readonly fix?: string;
}

/** Of databases, caches, queues and search engines, which files publish for the tools of their developers. */
const DATABASE_PORTS = new Set([
  ...[1433, 1521, 2181, 2379, 2380, 3306, 4222, 5432, 5672, 5984, 6333, 6334, 6379, 6432, 7687, 8529],
  ...[9042, 9092, 9200, 9300, 11211, 19530, 26257, 26379, 27017, 28015, 29092, 33060],
]);
const DATABASE_IMAGES = new Set(
  (
    "arangodb cassandra clickhouse cockroach couchbase couchdb cp-kafka cp-zookeeper dragonfly elasticsearch etcd influxdb kafka " +
    "keydb mariadb meilisearch memcached milvus mongo mongodb mysql neo4j opensearch percona pgbouncer pgvector postgis postgres " +
    "postgresql qdrant redis redis-stack rethinkdb scylla solr surrealdb timescaledb typesense valkey weaviate zookeeper"
  ).split(" "),
);

/** Of Delve, Docker, Java and Node.js. Anyone who connects can run code. */
const DEBUG_PORTS = new Set([2345, 2375, 5005, 5858, 9229, 9230]);

const FASTCGI_PORT = 9000;

/** The port of the host; 0 if Docker would choose one. Of a range, Docker takes the first that is free. */
export function hostPortOf({ published = "0" }: Port): number {
  return Number.parseInt(published, 10) || 0;
}

/** Why a port stays closed; undefined if it opens. */
export function closureOf(service: ComposeService, port: Port, context: PortContext): Closure | undefined {
  const { target, protocol, host_ip: address = "" } = port;
  if (/^(?:127\.|\[?::1\]?$)/.test(address)) return { reason: "the file publishes it only on localhost" };
  if (isDatabase(service) || (protocol === "tcp" && DATABASE_PORTS.has(target)))
    return { reason: "it belongs to a database" };
  if (protocol === "tcp" && DEBUG_PORTS.has(target)) return { reason: "it belongs to a debugger" };
  if (target === FASTCGI_PORT && /fpm|\bphp\b/.test(`${service.name} ${service.keys.image}`))
    return { reason: "anyone who reaches PHP-FPM can run code" };
  if (!isEverywhere(address)) return { reason: "the file publishes it on one address only" };
  if (hostPortOf(port) === 0) return { reason: "the file gives it no fixed port of the host" };
  if (protocol !== "tcp" && protocol !== "udp") return { reason: "only TCP and UDP can be published" };
  if (protocol === "tcp" && isGuarded(service, target, context.cidrs))
    return { reason: "it would bypass the password or the cidrs of a route" };
  return takenBy(hostPortOf(port), protocol, context);
}

/** Whether a service has the image of a well-known database, cache or queue. */
export function isDatabase({ keys, options }: ComposeService): boolean {
  const image = options.image ?? keys.image ?? "";
  const [name = ""] = image.slice(image.lastIndexOf("/") + 1).split(/[:@]/, 1);
  return DATABASE_IMAGES.has(name.replace(/-server$/, ""));
}

function isGuarded({ options }: ComposeService, target: number, networks: readonly string[]): boolean {
  return (options.routes ?? []).some(({ port = target, password, htpasswd, cidrs = networks }) => {
    const admitsAll = cidrs.includes("0.0.0.0/0") || networks.every((one) => cidrs.includes(one));
    return port === target && ((password ?? htpasswd) !== undefined || !admitsAll);
  });
}

function takenBy(port: number, protocol: string, context: PortContext): Closure | undefined {
  if (isWebPort({ port }))
    return context.hasRoutes ? { reason: "the cluster's router serves the routes there" } : undefined;
  if (port === DNS_PORT && context.isOnAws)
    return {
      reason: "the agents have a name server there",
      fix: "add a NetworkLoadBalancer, and give the service publishedPorts",
    };
  const purpose = purposeOf(port, protocol) ?? context.routers?.published.purposeOf(port, protocol);
  if (purpose === undefined) return undefined;
  return { reason: `the machines use it (${purpose})`, fix: "publish it at another port of the host" };
}
