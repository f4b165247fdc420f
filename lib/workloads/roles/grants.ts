/**
 * The statements behind the `grant…` methods of `TaskRole`. They follow aws-cdk's, but name each action, and leave out those that change
 * the resource itself.
 *
 * @see https://github.com/aws/aws-cdk/tree/main/packages/aws-cdk-lib `perms.ts` of aws-s3 and aws-dynamodb, and `queue-base.ts` of aws-sqs
 */
import { Annotations, type ITerraformDependable, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateKind } from "../../private/property-kinds";
import {
  argumentsOf,
  blockOf,
  type DeclaredBlock,
  isBlock,
  isRepeated,
  refuseRepeated,
} from "../../private/declared-blocks";
import { soleReference } from "../../private/references";
import { checkedProps, checkedText } from "../../private/checked-props";
import { known, validateForm } from "../../private/value-checks";
import type { TaskRoleStatement } from "./policy-statement";

/** Options for the `grant…` methods of `TaskRole`. */
export interface GrantOptions {
  /**
   * ARN of the customer managed KMS key that encrypts the data. The role may use it only through the resource's service.
   *
   * @default - the key that a queue, table or secret of this program names. A bucket does not name its key, so pass that
   */
  readonly keyArn?: string;
}

/** The arguments by which resources name their KMS key. */
interface KeyInputs {
  readonly kmsMasterKeyIdInput?: string;
  readonly kmsKeyIdInput?: string;
  readonly serverSideEncryptionInput?: { readonly kmsKeyArn?: string };
}

const KINDS = {
  bucket: { type: "aws_s3_bucket", service: "s3", arn: "::[\\w.-]+", like: "::uploads", method: "grantRead" },
  queue: {
    type: "aws_sqs_queue",
    service: "sqs",
    arn: "[a-z0-9-]+:\\d{12}:[\\w.-]+",
    like: "eu-west-1:123456789012:orders",
    method: "grantSendMessages",
  },
  table: {
    type: "aws_dynamodb_table",
    service: "dynamodb",
    arn: "[a-z0-9-]+:\\d{12}:table/[\\w.-]+",
    like: "eu-west-1:123456789012:table/orders",
    method: "grantReadData",
  },
  secret: {
    type: "aws_secretsmanager_secret",
    service: "secretsmanager",
    arn: "[a-z0-9-]+:\\d{12}:secret:[\\w/+=.@!-]+-[A-Za-z0-9?]{6}",
    like: "eu-west-1:123456789012:secret:password-AbCdEf",
    method: "grantReadSecret",
  },
} as const;

/** One use of a resource. */
export interface Access {
  readonly kind: keyof typeof KINDS;
  readonly actions: readonly string[];
  /** Whether the service needs a new data key from KMS for it. */
  readonly encrypts?: true;
}

/** The actions of each use, without their service. */
export const ACCESS = {
  getObjects: { kind: "bucket", actions: ["GetObject", "GetObjectVersion", "GetObjectTagging"] },
  putObjects: {
    kind: "bucket",
    actions: ["PutObject", "PutObjectTagging", "AbortMultipartUpload", "ListMultipartUploadParts"],
    encrypts: true,
  },
  deleteObjects: { kind: "bucket", actions: ["DeleteObject"] },
  send: { kind: "queue", actions: ["SendMessage", "GetQueueAttributes", "GetQueueUrl"], encrypts: true },
  consume: {
    kind: "queue",
    actions: [
      "ReceiveMessage",
      "ChangeMessageVisibility",
      "DeleteMessage",
      "GetQueueAttributes",
      "GetQueueUrl",
    ],
  },
  readData: {
    kind: "table",
    actions: ["GetItem", "BatchGetItem", "Query", "Scan", "ConditionCheckItem", "DescribeTable"],
  },
  writeData: {
    kind: "table",
    actions: ["PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "DescribeTable"],
  },
  readSecret: { kind: "secret", actions: ["GetSecretValue", "DescribeSecret"] },
  writeSecret: { kind: "secret", actions: ["PutSecretValue", "UpdateSecretVersionStage"], encrypts: true },
} as const satisfies Record<string, Access>;

const KEY_ARN = /^arn:aws[a-z-]*:kms:[a-z0-9-]+:\d{12}:key\/[\w-]+$/;

const TOKENS = new WeakMap<object, Readonly<Record<string, string>>>();

/** A call of a `grant…` method. */
export interface Grant {
  /** All of one kind. */
  readonly uses: readonly [Access, ...Access[]];
  readonly target: ITerraformDependable | string;
  readonly objectsKeyPattern?: string;
  readonly options: GrantOptions;
}

/** @throws ValidationError if the target is neither a resource or a data source of its kind, nor the ARN of one */
export function grantStatements(scope: Construct, grant: Grant): TaskRoleStatement[] {
  const { uses, target, objectsKeyPattern = "*" } = grant;
  const [{ kind }] = uses;
  const { service } = KINDS[kind];
  const options = checkedProps(scope, "GrantOptions", grant.options);
  const pattern = checkedText(scope, "objectsKeyPattern", objectsKeyPattern);
  validateKind(scope, "objectsKeyPattern", pattern, { kind: "text" });
  validateForm(
    scope,
    "objectsKeyPattern",
    pattern,
    /^[^/\p{Cc}]\P{Cc}*$/u,
    'a pattern like "uploads/*", without a leading slash',
  );
  validateKind(scope, "keyArn", options.keyArn, { kind: "text" });
  validateForm(scope, "keyArn", options.keyArn, KEY_ARN, "the ARN of a KMS key");
  const arn = arnOf(scope, kind, target);
  refuseRepeated(scope, kind, target, "arn");
  const actions = [...new Set(uses.flatMap((use) => use.actions))].map((action) => `${service}:${action}`);
  const indexes = uses.includes(ACCESS.readData) ? [`${arn}/index/*`] : [];
  const onlyDeletes = uses.every((use) => use === ACCESS.deleteObjects);
  const keyArn = onlyDeletes ? undefined : (options.keyArn ?? keyOf(scope, target));
  return [
    { actions, resources: kind === "bucket" ? [`${arn}/${pattern}`] : [arn, ...indexes] },
    ...(uses.includes(ACCESS.getObjects) ? listing(arn, pattern) : []),
    ...(keyArn === undefined ? [] : [keyUse(keyArn, service, uses)]),
  ];
}

function listing(bucket: string, pattern: string): TaskRoleStatement[] {
  const resources = [bucket];
  if (pattern === "*") return [{ actions: ["s3:ListBucket", "s3:GetBucketLocation"], resources }];
  return [
    { actions: ["s3:ListBucket"], resources, conditions: { StringLike: { "s3:prefix": pattern } } },
    { actions: ["s3:GetBucketLocation"], resources },
  ];
}

/** Writers decrypt too: S3 does so for an upload in parts, and SQS to verify a new data key. */
function keyUse(keyArn: string, service: string, uses: readonly Access[]): TaskRoleStatement {
  return {
    actions: ["kms:Decrypt", ...(uses.some(({ encrypts }) => encrypts) ? ["kms:GenerateDataKey"] : [])],
    resources: [keyArn],
    conditions: { StringLike: { "kms:ViaService": `${service}.*` } },
  };
}

function arnOf(scope: Construct, kind: Access["kind"], target: unknown): string {
  const { type, service, arn, like } = KINDS[kind];
  const refuse = (got: string, other?: string) => {
    const method = Object.values(KINDS).find((one) => one.type === other)?.method;
    const fix =
      method === undefined ? "for other resources, use addToPolicy" : `use ${method} or a method like it`;
    return new ValidationError(
      scope,
      `'${kind}' must be a resource or a data source of the type ${type}, or its ARN, got ${got}; ${fix}`,
    );
  };
  if (isBlock(target)) {
    if (target.terraformResourceType === type) return attributeOf(target, "arn");
    throw refuse(target.terraformResourceType, target.terraformResourceType);
  }
  if (typeof target !== "string")
    throw refuse(Construct.isConstruct(target) ? target.node.path : `a value of type ${typeof target}`);
  const other = blockOf(target)?.terraformResourceType;
  if (other !== type && Object.values(KINDS).some((one) => one.type === other))
    throw refuse(`a value of ${other}`, other);
  const form = new RegExp(`^arn:aws[a-z-]*:${service}:${arn}$`);
  validateForm(
    scope,
    kind,
    target,
    form,
    `a resource, a data source, or an ARN like "arn:aws:${service}:${like}"`,
  );
  return checkedText(scope, kind, target);
}

/** The ARN of the customer managed key that a resource names. A policy can name a key in no other way. */
function keyOf(scope: Construct, target: Grant["target"]): string | undefined {
  const inputs = ((typeof target === "string" ? blockOf(target) : target) ?? {}) as KeyInputs;
  const key =
    inputs.kmsMasterKeyIdInput ?? inputs.kmsKeyIdInput ?? inputs.serverSideEncryptionInput?.kmsKeyArn;
  if (!key || key.includes("alias/aws/") || key.startsWith("aws/")) return undefined;
  const found = blockOf(key);
  const block = found && !isRepeated(found) ? found : undefined;
  if (block?.terraformResourceType === "aws_kms_key") return attributeOf(block, "arn");
  if (block?.terraformResourceType === "aws_kms_alias") return attributeOf(block, "target_key_arn");
  // DynamoDB takes only an ARN. That of a repeated table may depend on `each` or `count`, which the policy does not have.
  const isArn =
    Token.isUnresolved(key) && inputs.serverSideEncryptionInput && !isRepeated(inputs as DeclaredBlock);
  if (KEY_ARN.test(key) || isArn) return key;
  Annotations.of(scope).addWarning(
    `the role may not use the KMS key of ${(inputs as Construct).node.path}, whose ARN is unknown; give the grant the option 'keyArn'`,
  );
  return undefined;
}

/** Each call of cdktf makes another token, with which a repeated grant would look new. */
function attributeOf(block: DeclaredBlock, name: "arn" | "target_key_arn"): string {
  const tokens = { [name]: block.getStringAttribute(name), ...TOKENS.get(block) };
  TOKENS.set(block, tokens);
  return tokens[name] as string;
}

/** A text that is no longer than the value of a token: the ARN of a resource as far as the synth knows it, or else nothing. */
export function shortestArn(token: string): string {
  const block = soleReference(token)?.identifier.endsWith(".arn") ? blockOf(token) : undefined;
  const kind = Object.values(KINDS).find(({ type }) => type === block?.terraformResourceType);
  if (block === undefined || kind === undefined) return "";
  const { bucket, name = bucket } = argumentsOf(block) as Record<string, string | undefined>;
  return `arn:aws:${kind.service}:${kind.like.replace(/[\w-]+$/, "")}${known(name) ?? ""}`;
}
