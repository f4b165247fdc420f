import { DataAwsS3Bucket } from "@cdktf/provider-aws/lib/data-aws-s3-bucket";
import { DynamodbTable } from "@cdktf/provider-aws/lib/dynamodb-table";
import { KmsKey } from "@cdktf/provider-aws/lib/kms-key";
import { S3Bucket } from "@cdktf/provider-aws/lib/s3-bucket";
import { SecretsmanagerSecret } from "@cdktf/provider-aws/lib/secretsmanager-secret";
import { SqsQueue } from "@cdktf/provider-aws/lib/sqs-queue";
import { DefaultTokenResolver, StringConcat, type TerraformStack, Tokenization } from "cdktf";

import { TaskRole, type TaskRoleStatement } from "../../lib";
import { importedCluster, testStack, warningsOf } from "../support/stacks";
import { allResources } from "../support/template";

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
