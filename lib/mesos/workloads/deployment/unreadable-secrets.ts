import { Token, Tokenization } from "cdktf";
import type { IConstruct } from "constructs";
import { awsProviderOf } from "../../../private/aws-provider";
import { elementOf, soleReference } from "../../../private/references";
import type { StoredSecret } from "../task-properties/stored-secret";

/** Attributes that name a secret in the region of their own resource. */
const REGIONAL =
  /^(?:data\.)?aws_(?:secretsmanager_secret\.[\w-]+\.(?:arn|id)|ssm_parameter\.[\w-]+\.name|\w+\.[\w-]+\.master_user_secret\b.*)$/;

/** A warning if a Terraform value is a name where the masters' policy needs an ARN, or the other way round. */
export function wrongAttribute({ service, id, keyArn = "" }: StoredSecret): string | undefined {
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
export function otherRegion(cluster: IConstruct, { id }: StoredSecret): string | undefined {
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
