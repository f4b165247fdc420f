/** Recognizes the programs whose ports files publish only for their developers. A wrong guess here keeps a port closed. */
import { dockerfileOf } from "../planning/images";
import type { ComposeService } from "../planning/service";
import type { Port } from "../reading/model";

/** Of databases, caches, queues and search engines, with the usual numbers for a second one. */
const DATABASE_PORTS = new Set([
  ...[1433, 1521, 2181, 2379, 2380, 3306, 3307, 4222, 4369, 5432, 5433, 5672, 5984, 6333, 6334, 6379, 6380],
  ...[6432, 7687, 8529, 9042, 9092, 9200, 9300, 11211, 19530, 25672, 26257, 26379, 27017, 27018, 28015],
  ...[29092, 33060],
]);
const DATABASES = new Set(
  (
    "arangodb beanstalkd cassandra chroma clickhouse cockroach couchbase couchdb cp-kafka cp-zookeeper dragonfly dynamodb " +
    "elasticsearch etcd ferretdb influxdb kafka keydb mariadb mariadbd meilisearch memcached milvus mongo mongod mongodb mssql " +
    "mysql mysqld nats neo4j opensearch percona pgbouncer pgvector postgis postgres postgresql qdrant questdb redis redpanda " +
    "rethinkdb scylla solr surrealdb timescaledb typesense valkey weaviate zookeeper"
  ).split(" "),
);
const EDITION =
  /[-_](?:server|cluster|community|enterprise|stack|sentinel|primary|master|replica|local|ha)\b|[-_]?\d{1,3}$/g;

/** Of Delve, Docker, Java, Chrome and Node.js. */
const DEBUG_PORTS = new Set([2345, 2375, 5005, 5858, 9222, 9229, 9230]);

/** Programs that show or change an application's data, often without a login or with a well-known one. */
const TOOLS = new Set(
  (
    "adminer akhq alertmanager all-in-one cadvisor cloudbeaver dbgate flower inbucket jaeger kafdrop kafka-ui kibana localstack " +
    "loki mailcatcher maildev mailhog mailpit mongo-express ollama pgadmin pgweb phpldapadmin phpmyadmin prometheus " +
    "redis-commander redisinsight smtp4dev zipkin"
  ).split(" "),
);

/** Such ports of programs whose other ports are for visitors. Strangers use an open resolver for attacks. */
const TOOL_PORTS = new Map([
  ["nginx-proxy-manager", [81]],
  ["caddy", [2019]],
  ["traefik", [8080]],
  ["minio", [8900, 9001, 9090]],
  ["rabbitmq", [15671, 15672, 15692]],
  ["pihole", [53]],
  ["adguardhome", [53, 3000]],
  ["unbound", [53]],
]);

/** Why nobody outside may reach a port, as a clause; undefined if no reason is known. */
export function dangerOf(service: ComposeService, { target, protocol }: Port): string | undefined {
  const { name, keys } = service;
  const isDatabase =
    /(?:^|[-_])(?:db|database)\d?$/.test(name) || programsOf(service).some((one) => DATABASES.has(one));
  if (isDatabase || (protocol === "tcp" && DATABASE_PORTS.has(target))) return "it belongs to a database";
  if (protocol !== "tcp") return undefined;
  const command = [...(keys.entrypoint ?? []), ...(keys.command ?? [])].join(" ");
  // The port of Python's debugger is also that of n8n.
  if (DEBUG_PORTS.has(target) || (target === 5678 && /debugpy|ptvsd/.test(command)))
    return "it belongs to a debugger";
  const isFpm = target === 9000 && /fpm|\bphp\b/.test([name, command, ...imagesOf(service)].join(" "));
  return isFpm ? "anyone who reaches PHP-FPM can run code" : undefined;
}

/** Whether a port is for administrators, and not for everyone. */
export function isTool(service: ComposeService, { target }: Port): boolean {
  return programsOf(service).some((one) => TOOLS.has(one) || TOOL_PORTS.get(one)?.includes(target));
}

/** Whether its ports take logs or metrics, or offer them, and so show no page. */
export function isCollector(service: ComposeService): boolean {
  return programsOf(service).some((one) => /logstash|syslog|fluent|exporter|collector/.test(one));
}

/** The names of a service, its images and its command, without folders, tags and editions. */
function programsOf(service: ComposeService): string[] {
  const { name, keys } = service;
  return [name, keys.entrypoint?.[0], keys.command?.[0], ...imagesOf(service)].flatMap((text = "") => {
    const path = text.toLowerCase().replace(/\/server(?=[:@]|$)/, "");
    return path
      .slice(path.lastIndexOf("/") + 1)
      .split(/[:@]/, 1)
      .map((one) => one.replace(EDITION, ""));
  });
}

/** A range may have thousands of ports, which must not read the Dockerfile each. */
const baseImages = new WeakMap<ComposeService, string | undefined>();

function imagesOf(service: ComposeService): (string | undefined)[] {
  const { keys, options } = service;
  if (keys.build && !baseImages.has(service)) baseImages.set(service, dockerfileOf(service)?.base);
  return [options.image ?? keys.image, baseImages.get(service)];
}
