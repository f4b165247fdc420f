/** Checks the table of exposure. It has the ways to tasks on AWS and on own hosts alike. */
import { TerraformStack } from "cdktf";
import { visitorsOf, type Way, withIngress } from "../contracts/exposure";
import { isEveryone } from "../contracts/exposure-text";
import { TaskRegistry } from "../deployment/task-registry";
import { configurationOf, resolve } from "./configuration";
import { ADMIN_PORTS, networksOf } from "./open-ports";

/** The default ports of well-known databases. */
const DATABASES: Readonly<Record<number, string>> = {
  1433: "SQL Server",
  1521: "Oracle",
  2379: "etcd",
  3306: "MySQL",
  5432: "PostgreSQL",
  5984: "CouchDB",
  6379: "Redis",
  7687: "Neo4j",
  8086: "InfluxDB",
  9042: "Cassandra",
  9200: "Elasticsearch",
  11211: "Memcached",
  26257: "CockroachDB",
  27017: "MongoDB",
};

/** A way, and the launcher in the stack that creates its cluster. */
interface KnownWay {
  readonly way: Way;
  readonly home: TaskRegistry;
}

/** The ways to the tasks of a stack, each with the path of its task. It leaves out clusters that the program does not create. */
export function waysIn(stack: TerraformStack): (readonly [path: string, KnownWay])[] {
  const registries = stack.node.findAll().filter((one) => one instanceof TaskRegistry);
  return registries.flatMap((launcher) => {
    const home = launcher.routers ? launcher : launcher.inOtherStacks.find(({ routers }) => routers);
    if (home === undefined) return [];
    const shared = home.exposure.sharedWays;
    return launcher.exposure.ways.map(
      (way) => [launcher.tasks.pathOf(way.task), { way: withIngress(way, shared), home }] as const,
    );
  });
}

/** Finds a database or an administrator's port of a task that everybody reaches by a published port or a host port, under whatever number. */
export function openWay({ way, home }: KnownWay): string[] {
  const { kind, protocol, port = 0, taskPort } = way;
  if (kind !== "published port" && kind !== "host port") return [];
  // On AWS, `openPorts` has already refused the rule for such a port, or the user has accepted it there.
  const isChecked = home.outbound !== undefined && port in ADMIN_PORTS;
  const program =
    DATABASES[taskPort] ?? (protocol === "tcp" && !isChecked ? ADMIN_PORTS[taskPort] : undefined);
  if (program === undefined) return [];
  const stack = TerraformStack.of(home);
  const open = networksOf({ cidr_blocks: resolve(stack, visitorsOf(way)) }, configurationOf(stack)).filter(
    isEveryone,
  );
  if (open.length === 0) return [];
  const fix = way.ingress?.some(({ via }) => via === "no firewall")
    ? "remove 'firewall: false'"
    : "name the networks that may";
  return [`${open.join(" and ")} must not reach ${program} at ${protocol} ${port}; ${fix}`];
}
