import { TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { MesosTask } from "../mesos/workloads/mesos-task";
import { defaultOf, variableIn } from "./configuration";
import { isEverybody } from "./open-ports";
import { StatementEffect, type TaskRoleStatement } from "../mesos/workloads/roles/policy-statement";
import { TaskRole } from "../mesos/workloads/roles/task-role";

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
export function openDatabases(construct: IConstruct): string[] {
  if (!(construct instanceof MesosTask)) return [];
  const known = (cidr: string) => {
    const variable = variableIn(TerraformStack.of(construct), cidr);
    return String((variable && defaultOf(variable)) ?? cidr);
  };
  return construct._published.flatMap(({ port, protocol, taskPort, cidrs }) => {
    const database = DATABASES[taskPort];
    const open = database === undefined ? [] : cidrs.map(known).filter(isEverybody);
    if (open.length === 0) return [];
    return `${open.join(" and ")} must not reach ${database} at ${protocol} ${port}; name the networks that may`;
  });
}

const ADMINISTRATOR_POLICY = /:aws:policy\/(?:AdministratorAccess|IAMFullAccess)$/;

/** Finds a `TaskRole` with all rights, or with all of IAM, by which a task can grant itself the rest. */
export function administratorRoles(construct: IConstruct): string[] {
  if (!(construct instanceof TaskRole) || construct._props.permissionsBoundary !== undefined) return [];
  const policies = Object.values(construct._props.managedPolicyArns ?? {});
  return [
    ...construct._statements.filter(allowsAll),
    ...policies.filter((arn) => ADMINISTRATOR_POLICY.test(arn)),
  ].map(
    (grant) =>
      `a task must not control the whole account, got ${JSON.stringify(grant)}; allow only what it needs`,
  );
}

function allowsAll({ effect, actions, notActions, resources, conditions }: TaskRoleStatement): boolean {
  if (effect === StatementEffect.DENY || conditions !== undefined) return false;
  // A Terraform value in the place of a list may be no array.
  const has = (list: unknown, pattern: RegExp) => [list].flat().some((entry) => pattern.test(String(entry)));
  const hasIam = notActions === undefined ? has(actions, /^(?:iam:)?\*$/i) : !has(notActions, /^iam:/i);
  return hasIam && (resources === undefined || has(resources, /^\*$/));
}
