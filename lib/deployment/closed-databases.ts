import { Token } from "cdktf";
import type { IConstruct } from "constructs";
import { elementOf, referencesIn, soleReference } from "../private/references";
import type { TaskSettings } from "../task/properties/task-rules";
import { plainTexts } from "./unlinked-names";

/** A cluster whose machines this program creates on AWS. */
export interface AwsCluster extends IConstruct {
  readonly agentSecurityGroupId: string;
}

/** A database of AWS whose address is in a task's settings. */
export interface Database {
  /** The property with the address. */
  readonly property: string;
  /** Absent if the synth does not know it. */
  readonly port?: number;
}

/** The arguments that are read here, of databases and of security group rules. */
interface Inputs {
  readonly terraformResourceType?: string;
  readonly engineInput?: string;
  readonly portInput?: number;
  readonly typeInput?: string;
  readonly securityGroupIdInput?: string;
  readonly ipProtocolInput?: string;
  readonly protocolInput?: string;
  readonly fromPortInput?: number;
  readonly toPortInput?: number;
}

/** An address of RDS, DocumentDB or ElastiCache, as an attribute and as text. Their APIs have other host names. */
const ATTRIBUTE = /^(?:data\.)?aws_(?:db|rds|docdb|elasticache)_\w+\.[\w-]+\.\w*(?:address|endpoint)\b/;
const HOST_NAME =
  /\w\.[\w-]+\.(?:[a-z]{2}-[a-z-]+\d\.(?:rds|docdb)|[a-z]+\d\.cache)\.amazonaws\.com(?::(\d{1,5})\b)?/g;

/** Default ports, by a part of the engine's name. */
const PORTS = {
  postgres: 5432,
  mysql: 3306,
  mariadb: 3306,
  sqlserver: 1433,
  oracle: 1521,
  redis: 6379,
  valkey: 6379,
  memcached: 11211,
};

/** The databases of a task, one for each port. */
export function databasesOf(spec: TaskSettings): Database[] {
  const secrets = Object.values(spec.secrets ?? {}).map(({ _value = "" }) => ["secrets", _value] as const);
  const all = [...plainTexts(spec), ...secrets].flatMap(([property, text]) =>
    portsIn(text).map((port) => ({ property, port })),
  );
  return all.filter(({ port }, index) => all.findIndex((one) => one.port === port) === index);
}

/** A warning if no rule can let the agents connect to a database. It leaves out the address, which may be part of a secret. */
export function closedDatabase(cluster: AwsCluster, { property, port }: Database): string | undefined {
  if (port === 80 || port === 443 || addedRules(cluster).some((rule) => mayOpen(rule, port)))
    return undefined;
  return (
    `'${property}' has the address of a database on AWS, but the agents may not connect to its port, so connections will time out; ` +
    `call allowTo(GROUP, ${port ?? "PORT"}) of the task, with the database's security group`
  );
}

function portsIn(text: string): (number | undefined)[] {
  const attributes = referencesIn(text).filter(({ identifier }) => ATTRIBUTE.test(identifier));
  const names = text.includes(".amazonaws.com") ? [...text.matchAll(HOST_NAME)] : [];
  return [
    ...attributes.map((one) => portOfDatabase(elementOf(one) ?? {})),
    ...names.map(([, digits]) => (digits ? Number(digits) : undefined)),
  ];
}

/** The port of a resource, if the synth knows it. */
export function portOfDatabase(resource: object): number | undefined {
  const { terraformResourceType = "", portInput, engineInput = "" } = resource as Inputs;
  // Such an instance has the port of its cluster.
  if (terraformResourceType.endsWith("_cluster_instance") || Token.isUnresolved(portInput)) return undefined;
  return portInput ?? Object.entries(PORTS).find(([engine]) => engineInput.includes(engine))?.[1];
}

/** The rules from `outbound` and `allowTo`, and those that the program itself adds to the agents' group. */
function addedRules({ node, agentSecurityGroupId }: AwsCluster): Inputs[] {
  const builtIn = new Set(node.tryFindChild("Firewall")?.node.findAll());
  const group = soleReference(agentSecurityGroupId)?.identifier;
  return (node.root.node.findAll().filter((one) => !builtIn.has(one)) as Inputs[]).filter(
    ({ terraformResourceType: type, typeInput, securityGroupIdInput = "" }) =>
      (type === "aws_vpc_security_group_egress_rule" || typeInput === "egress") &&
      referencesIn(securityGroupIdInput).some(({ identifier }) => identifier === group),
  );
}

function mayOpen(rule: Inputs, port: number | undefined): boolean {
  const { fromPortInput: first = 0, toPortInput: last = 0 } = rule;
  const protocol = rule.ipProtocolInput ?? rule.protocolInput;
  if (protocol !== "tcp") return protocol !== "udp";
  return (
    port === undefined ||
    [first, last].some((one) => Token.isUnresolved(one)) ||
    (first <= port && port <= last)
  );
}
