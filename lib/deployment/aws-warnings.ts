import { Token, Tokenization } from "cdktf";
import type { IConstruct } from "constructs";
import type { TaskSettings } from "../task/properties/task-rules";
import { type AwsCluster, closedDatabase, databasesOf } from "./closed-databases";
import { awsProviderOf } from "../private/aws-provider";
import { elementOf, soleReference } from "../private/references";
import { type StoredSecret } from "../task/properties/stored-secret";
import { warnAtSynth } from "../private/synth-output";

/** The members of a `TaskRegistry` that the warnings need. */
interface WarnedRegistry extends IConstruct {
  readonly masterRoleArn?: string;
  readonly inOtherStacks: readonly WarnedRegistry[];
}

/** Warns of databases that a task cannot reach on AWS, and of secrets that the masters cannot read, once the program is complete. */
export function warnOfAwsMistakes(scope: IConstruct, registry: WarnedRegistry, spec: TaskSettings): void {
  warnAtSynth(scope, () => warningsFor(registry, spec));
}

function warningsFor(registry: WarnedRegistry, spec: TaskSettings): (string | undefined)[] {
  const databases = databasesOf(spec);
  const secrets = Object.values(spec.secrets ?? {}).flatMap(({ _stored }) => _stored ?? []);
  if (databases.length + secrets.length === 0) return [];
  const cluster = awsClusterOf(registry) ?? registry.inOtherStacks.map(awsClusterOf).find(Boolean);
  return [
    // Only the policy that we write for that role needs a certain attribute.
    ...(registry.masterRoleArn === undefined ? [] : secrets.map(wrongAttribute)),
    ...secrets.map((secret) => cluster && otherRegion(cluster, secret)),
    ...databases.map((database) => cluster && closedDatabase(cluster, database)),
  ];
}

/** The region and the rules of any other kind of cluster are unknown. */
function awsClusterOf({ node: { scope } }: WarnedRegistry): AwsCluster | undefined {
  return scope !== undefined && "agentSecurityGroupId" in scope ? (scope as AwsCluster) : undefined;
}

/** Attributes that name a secret in the region of their own resource. */
const REGIONAL =
  /^(?:data\.)?aws_(?:secretsmanager_secret\.[\w-]+\.(?:arn|id)|ssm_parameter\.[\w-]+\.name|\w+\.[\w-]+\.master_user_secret\b.*)$/;

/** A warning if a Terraform value is a name where the masters' policy needs an ARN, or the other way round. */
function wrongAttribute({ service, id, keyArn = "" }: StoredSecret): string | undefined {
  const [secret, key] = [expressionOf(id), expressionOf(keyArn)];
  const refused = "so AWS will refuse the masters' policy";
  if (/^(?:data\.)?aws_kms_key\.[\w-]+\.(?:key_)?id$/.test(key))
    return `'keyArn' is ${key}, which is no ARN, ${refused}; pass the key's 'arn'`;
  if (service === "ssm") {
    if (!/^(?:data\.)?aws_ssm_parameter\.[\w-]+\.arn$/.test(secret)) return undefined;
    return `fromParameter got ${secret}, which is no name, so the masters get no right to read it; pass the parameter's 'name'`;
  }
  if (!/^(?:data\.)?aws_secretsmanager_secret\.[\w-]+\.name$/.test(secret) && !beginsLikeName(id))
    return undefined;
  return `fromSecretsManager got ${secret || "a name with a Terraform value"}, which is no ARN, ${refused}; pass the secret's 'arn'`;
}

/** A warning if a secret is known to be outside the cluster's region. */
function otherRegion(cluster: IConstruct, { id }: StoredSecret): string | undefined {
  const [own, other] = [awsProviderOf(cluster)?.region, regionOf(id)];
  if (own === other || [own, other].some((one) => !one || Token.isUnresolved(one))) return undefined;
  const name = Token.isUnresolved(id) ? expressionOf(id) : id;
  return (
    `${name ? `the secret ${name}` : "a secret"} is in ${other}, but the masters read secrets only in ${own}, so the task cannot start; ` +
    `use a secret or a replica in ${own}`
  );
}

function expressionOf(text: string): string {
  return soleReference(text)?.identifier ?? "";
}

function beginsLikeName(id: string): boolean {
  if (!Token.isUnresolved(id)) return false;
  // A Terraform expression that is written as text may give an ARN.
  return Tokenization.reverseString(id).firstToken === undefined && !/^(?:arn:|\$\{)/.test(id);
}

function regionOf(id: string): string | undefined {
  const reference = soleReference(id);
  if (reference === undefined) return /^arn:[^:]+:secretsmanager:([a-z0-9-]+):/.exec(id)?.[1];
  const element = REGIONAL.test(reference.identifier) ? elementOf(reference) : undefined;
  return element && ((element as { regionInput?: string }).regionInput ?? awsProviderOf(element)?.region);
}
