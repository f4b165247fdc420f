import { DataAwsS3Bucket } from "@cdktf/provider-aws/lib/data-aws-s3-bucket";
import { DynamodbTable } from "@cdktf/provider-aws/lib/dynamodb-table";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { KmsKey } from "@cdktf/provider-aws/lib/kms-key";
import { S3Bucket } from "@cdktf/provider-aws/lib/s3-bucket";
import { SecretsmanagerSecret } from "@cdktf/provider-aws/lib/secretsmanager-secret";
import { SqsQueue } from "@cdktf/provider-aws/lib/sqs-queue";
import {
  DefaultTokenResolver,
  propertyAccess,
  StringConcat,
  TerraformIterator,
  type TerraformStack,
  TerraformVariable,
  Testing,
  Token,
  Tokenization,
} from "cdktf";

import { StatementEffect, TaskRole, type TaskRoleStatement } from "../../lib";
import { importedCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block, resourcesOf } from "../support/template";

const KEY = "arn:aws:kms:eu-west-1:123456789012:key/1234";

function declare(): { stack: TerraformStack; role: TaskRole } {
  const stack = testStack();
  const cluster = importedCluster(stack, { masterRoleArn: "arn:aws:iam::123456789012:role/masters" });
  return { stack, role: new TaskRole(stack, "Role", { cluster }) };
}

/** A line for each statement that some calls add. */
function granted(grant: (role: TaskRole, stack: TerraformStack) => void): string[] {
  const { stack, role } = declare();
  grant(role, stack);
  const context = { scope: stack, resolver: new DefaultTokenResolver(new StringConcat()) };
  return (Tokenization.resolve(role._statements, context) as TaskRoleStatement[]).map(
    ({ actions, resources, conditions }) =>
      `${actions?.join(" ")} on ${resources?.join(" ")}${conditions ? ` if ${JSON.stringify(conditions)}` : ""}`,
  );
}

describe("a grant on a bucket", () => {
  it("covers its objects and their list, but none of its settings or old versions", () => {
    expect(granted((role, stack) => role.grantReadWrite(new S3Bucket(stack, "Files")))).toEqual([
      "s3:GetObject s3:GetObjectVersion s3:GetObjectTagging s3:PutObject s3:PutObjectTagging s3:AbortMultipartUpload " +
        "s3:ListMultipartUploadParts s3:DeleteObject on ${aws_s3_bucket.Files.arn}/*",
      "s3:ListBucket s3:GetBucketLocation on ${aws_s3_bucket.Files.arn}",
    ]);
  });

  it("lists only the keys of its pattern", () => {
    const lines = granted((role, stack) =>
      role.grantRead(new DataAwsS3Bucket(stack, "Files", { bucket: "a" }), "up/*"),
    );

    expect(lines).toEqual([
      expect.stringMatching(/^(?:s3:Get\w+ )+on \$\{data.aws_s3_bucket.Files.arn\}\/up\/\*$/),
      's3:ListBucket on ${data.aws_s3_bucket.Files.arn} if {"StringLike":{"s3:prefix":"up/*"}}',
      "s3:GetBucketLocation on ${data.aws_s3_bucket.Files.arn}",
    ]);
  });

  it.each([
    ["grantPut", /s3:(?:Get|Delete|ListBucket)/],
    ["grantDelete", /s3:(?:Get|Put|List)|kms:/],
    ["grantWrite", /s3:(?:Get|ListBucket)/],
    ["grantRead", /s3:(?:Put|Delete)|GenerateDataKey/],
  ] as const)("by %s allows nothing like %s", (method, more) => {
    const text = granted((role) => role[method]("arn:aws:s3:::files", "*", { keyArn: KEY })).join();

    expect(text).toContain("on arn:aws:s3:::files/*");
    expect(text).not.toMatch(more);
  });
});

it("the grants on a queue, a table and a secret have the actions of their use, once", () => {
  const lines = granted((role, stack) => {
    const [queue, secret] = [new SqsQueue(stack, "Q"), new SecretsmanagerSecret(stack, "S")];
    const table = new DynamodbTable(stack, "T", { name: "t" });
    role.grantSendMessages(queue);
    role.grantSendMessages(queue);
    role.grantConsumeMessages(queue.arn);
    role.grantReadData(table);
    role.grantWriteData(table);
    role.grantReadSecret(secret);
    role.grantWriteSecret(secret);
  });

  expect(
    lines.map((line) => line.replace(/\b(?:sqs|dynamodb|secretsmanager):|\$\{\w+\.|\.arn\}/g, "")),
  ).toEqual([
    "SendMessage GetQueueAttributes GetQueueUrl on Q",
    "ReceiveMessage ChangeMessageVisibility DeleteMessage GetQueueAttributes GetQueueUrl on Q",
    "GetItem BatchGetItem Query Scan ConditionCheckItem DescribeTable on T T/index/*",
    "PutItem UpdateItem DeleteItem BatchWriteItem DescribeTable on T",
    "GetSecretValue DescribeSecret on S",
    "PutSecretValue UpdateSecretVersionStage on S",
  ]);
});

describe("the KMS key of a resource", () => {
  it("may be used through its service, unless AWS manages it", () => {
    const lines = granted((role, stack) => {
      role.grantSendMessages(new SqsQueue(stack, "Own", { kmsMasterKeyId: new KmsKey(stack, "Key").keyId }));
      role.grantSendMessages(new SqsQueue(stack, "Managed", { kmsMasterKeyId: "alias/aws/sqs" }));
      role.grantReadSecret(new SecretsmanagerSecret(stack, "Secret", { kmsKeyId: KEY }).arn);
    });

    expect(lines.filter((line) => line.startsWith("kms:"))).toEqual([
      'kms:Decrypt kms:GenerateDataKey on ${aws_kms_key.Key.arn} if {"StringLike":{"kms:ViaService":"sqs.*"}}',
      `kms:Decrypt on ${KEY} if {"StringLike":{"kms:ViaService":"secretsmanager.*"}}`,
    ]);
  });

  it("causes a warning if its ARN is unknown", () => {
    const { stack, role } = declare();
    role.grantSendMessages(new SqsQueue(stack, "Queue", { kmsMasterKeyId: "alias/ours" }));

    expect(warningsOf(stack).join()).toContain(
      "test/Queue, whose ARN is unknown; give the grant the option 'keyArn'",
    );
  });
});

it("a grant reaches the role's policy, and refuses another kind of resource with the right method", () => {
  const { stack, role } = declare();
  const secret = new SecretsmanagerSecret(stack, "Secret");
  role.grantRead(new S3Bucket(stack, "Files"), "home/${aws:userid}/*");

  for (const wrong of [secret, secret.arn])
    expect(() => role.grantRead(wrong)).toThrow(/'bucket' must.*use grantReadSecret/);
  expect(() => role.grantRead("files")).toThrow('an ARN like "arn:aws:s3:::uploads"');
  expect(() => role.grantReadData(stack as never)).toThrow("for other resources, use addToPolicy");
  expect(allResources(stack).find(({ id }) => id.startsWith("Role_Policy"))?.block.policy).toMatch(
    /aws_s3_bucket\.Files\.arn.*\/home\/.*aws:userid.*\/\*/,
  );
});

describe("a resource with several instances", () => {
  const forEach = TerraformIterator.fromList(["a", "b"]);

  it.each<[string, (role: TaskRole, stack: TerraformStack) => void]>([
    ["forEach", (role, stack) => role.grantRead(new S3Bucket(stack, "Many", { forEach }))],
    [
      "count, by its attribute",
      (role, stack) => role.grantSendMessages(new SqsQueue(stack, "Many", { count: 2 }).arn),
    ],
    [
      "count after the grant",
      (role, stack) => {
        const bucket = new S3Bucket(stack, "Many");
        role.grantRead(bucket);
        bucket.count = 1;
      },
    ],
  ])("is refused with %s", (_, grant) => {
    const { stack, role } = declare();
    grant(role, stack);

    expect(() => Testing.synth(stack, true)).toThrow(/must be one instance, got test\/Many.*propertyAccess/);
  });

  it("is granted as the error says, without a key that depends on the instance", () => {
    const { stack, role } = declare();
    const serverSideEncryption = { enabled: true, kmsKeyArn: Token.asString(forEach.value) };
    const tables = new DynamodbTable(stack, "Many", { name: "t", forEach, serverSideEncryption });
    role.grantWriteData(Token.asString(propertyAccess(tables.fqn, ["a", "arn"])));
    Testing.synth(stack, true);

    expect(policyOf(stack).policy).toContain("aws_dynamodb_table.Many.a.arn");
    expect(policyOf(stack).policy).not.toContain("each.");
    expect(warningsOf(stack).join()).toContain("give the grant the option 'keyArn'");
  });
});

function policyOf(stack: TerraformStack): Block {
  return resourcesOf(stack, IamRolePolicy)[0];
}

describe("the size of a policy", () => {
  const names = (count: number) => Array.from({ length: count }, (_, index) => `shop-orders-${index}`);
  const arnOf = (name: string) => `arn:aws:dynamodb:eu-west-1:123456789012:table/${name}`;

  it("stays within IAM's limit for 70 tables", () => {
    const { stack, role } = declare();
    for (const name of names(70)) role.grantReadWriteData(arnOf(name));
    Testing.synth(stack, true);
    const { policy } = policyOf(stack);

    expect(policy.length).toBeLessThanOrEqual(10_240);
    expect(JSON.parse(policy).Statement).toMatchObject([
      { Resource: names(70).flatMap((name) => [arnOf(name), `${arnOf(name)}/index/*`]) },
    ]);
  });

  it("shrinks by no merge that changes a right", () => {
    const { stack, role } = declare();
    const [a, b] = ["arn:aws:s3:::a", "arn:aws:s3:::b"];
    const when = (name: string) => ({
      Bool: { "aws:SecureTransport": new TerraformVariable(stack, name, {}).value },
    });
    const statements: TaskRoleStatement[] = [
      { actions: ["s3:GetObject"], resources: [a] },
      { actions: ["s3:PutObject"], resources: [b] },
      { actions: ["s3:GetObject"], resources: [b], effect: StatementEffect.DENY },
      { actions: ["s3:GetObject"], resources: [b], sid: "Named" },
      { actions: ["s3:GetObject"], resources: [a], conditions: when("one") },
      { actions: ["s3:GetObject"], resources: [b], conditions: when("other") },
      { actions: ["s3:GetObject"], notResources: [a] },
      { actions: ["s3:GetObject"], notResources: [b] },
      { notActions: ["s3:GetObject"], resources: [a] },
      { notActions: ["s3:PutObject"], resources: [a] },
    ];
    for (const statement of statements) role.addToPolicy(statement);
    role.addToPolicy({ actions: ["s3:DeleteObject"], resources: [a] });

    expect(policyOf(stack).policy.match(/"Effect"/g)).toHaveLength(statements.length);
    expect(policyOf(stack).policy).toContain(
      `"Action":["s3:GetObject","s3:DeleteObject"],"Resource":["${a}"]`,
    );
  });

  it.each<[string, (stack: TerraformStack, name: string) => string | DynamodbTable]>([
    ["ARNs", (_, name) => arnOf(name)],
    ["resources", (stack, name) => new DynamodbTable(stack, name, { name })],
  ])("is refused at synth for too many %s", (_, table) => {
    const { stack, role } = declare();
    for (const name of names(80)) role.grantReadData(table(stack, name));

    expect(() => Testing.synth(stack, true)).toThrow(
      "test/Role: the role's statements must have at most 10240 characters, which is IAM's limit, got at least 10",
    );
  });
});
