import { TerraformStack, TerraformVariable } from "cdktf";
import type { IConstruct } from "constructs";
import { MesosTask } from "../mesos/workloads/mesos-task";
import { resolve } from "./configuration";
import { type Finding, SecurityCheck } from "./finding";
import { isEverybody } from "./open-ports";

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

/** Finds a task that publishes the port of a database to everybody, under whatever number. */
export function openDatabases(construct: IConstruct): Finding[] {
  if (!(construct instanceof MesosTask)) return [];
  return construct._published.flatMap(({ port, protocol, taskPort, cidrs }) => {
    const database = DATABASES[taskPort];
    const open =
      database === undefined ? [] : cidrs.map((cidr) => known(construct, cidr)).filter(isEverybody);
    if (open.length === 0) return [];
    return {
      check: SecurityCheck.OPEN_PORT,
      path: construct.node.path,
      problem: `${open.join(" and ")} must not reach ${database} at ${protocol} ${port}; name the networks that may`,
    };
  });
}

/** A network as it is written, or the default of its variable. */
function known(construct: IConstruct, cidr: string): string {
  const stack = TerraformStack.of(construct);
  const [, name] = /^\$\{var\.([\w-]+)\}$/.exec(String(resolve(stack, cidr))) ?? [];
  if (name === undefined) return cidr;
  const variables = stack.node.findAll().filter((one) => one instanceof TerraformVariable);
  return String(variables.find(({ friendlyUniqueId }) => friendlyUniqueId === name)?.default ?? "");
}
