import { DbInstance } from "@cdktf/provider-aws/lib/db-instance";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { TerraformVariable } from "cdktf";

import { MesosTask } from "../../lib/workloads/mesos-task";
import { TaskSecret } from "../../lib/task/properties/task-secret";
import { connectingById, definitionsOf, sentSpec } from "../support/connecting";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { type Block, resourcesById } from "../support/template";
import { readTemplate } from "../support/terraform-template";

function secretsOf(resource: Parameters<typeof sentSpec>[0]): string {
  const { spec, withExpressions } = sentSpec(resource);
  return withExpressions(spec?.secrets);
}

describe("MesosTask with secrets that AWS keeps", () => {
  const ROLE = "arn:aws-cn:iam::123456789012:role/machines/demo-node-1";
  const KEY = "arn:aws:kms:eu-west-1:123456789012:key/1";
  const ARN = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:payments/db-a1B2c3";

  function task(secrets: Record<string, TaskSecret>, masterRoleArn?: string) {
    const stack = testStack();
    const cluster = importedCluster(stack, { masterRoleArn });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", secrets });
    return { stack, resource: resourcesById(stack, NullResource).Web_3C8945DB as Block };
  }

  it("uploads only references, in the format of Mesos", () => {
    const { resource } = task({
      A: TaskSecret.fromParameter("/payments/password"),
      B: TaskSecret.fromSecretsManager("payments/db", { field: "password" }),
    });
    const files = resource.provisioner.flatMap(({ file }: Block) => file ?? []);

    expect(files).toEqual([]);
    expect(JSON.parse(readTemplate(definitionsOf(resource))).command.environment.variables).toEqual([
      {
        name: "A",
        type: "SECRET",
        secret: { type: "REFERENCE", reference: { name: "ssm:/payments/password" } },
      },
      {
        name: "B",
        type: "SECRET",
        secret: { type: "REFERENCE", reference: { name: "secretsmanager:payments/db", key: "password" } },
      },
    ]);
  });

  it("lets the masters' role read these, and nothing else, before it starts", () => {
    const { stack, resource } = task(
      {
        A: TaskSecret.fromParameter("/payments/password", { keyArn: KEY }),
        B: TaskSecret.fromParameter("plain"),
        C: TaskSecret.fromSecretsManager("payments/db", { field: "user", keyArn: KEY }),
        D: TaskSecret.fromSecretsManager("payments/db", { field: "password", keyArn: KEY }),
        E: TaskSecret.fromSecretsManager(ARN),
      },
      ROLE,
    );
    const { Web_SecretRights_E4070206: rights, ...others } = resourcesById(stack, IamRolePolicy);
    const part = (index: number) => `\${element(split(":", "${ROLE}"), ${index})}`;
    const policy = String(rights.policy)
      .replaceAll(part(1), "aws-cn")
      .replaceAll(part(4), "123456789012")
      .replaceAll("${data.aws_region.Web_SecretRights_Region_73D22E67.region}", "cn-north-1");
    const arn = (service: string, name: string) => `arn:aws-cn:${service}:cn-north-1:123456789012:${name}`;

    expect(others).toEqual({});
    expect(rights.role).toBe(`\${basename("${ROLE}")}`);
    expect(JSON.parse(policy)).toEqual({
      Version: "2012-10-17",
      Statement: [
        {
          Effect: "Allow",
          Action: "ssm:GetParameter",
          Resource: [arn("ssm", "parameter/payments/password"), arn("ssm", "parameter/plain")],
        },
        {
          Effect: "Allow",
          Action: "secretsmanager:GetSecretValue",
          Resource: [arn("secretsmanager", "secret:payments/db-??????"), ARN],
        },
        { Effect: "Allow", Action: "kms:Decrypt", Resource: [KEY] },
      ],
    });
    expect(resource.depends_on).toContain("aws_iam_role_policy.Web_SecretRights_E4070206");
  });

  it.each([
    "rds!cluster-0a1b2c3d",
    ARN.replace("payments/db", "rds!db-0a1b2c3d-4e5f"),
    ARN.replace("payments/db", "events!connection/shop/0a1b"),
  ])("accepts %s, which a service of AWS has named", (id) => {
    const { stack, resource } = task({ A: TaskSecret.fromSecretsManager(id) }, ROLE);

    expect(definitionsOf(resource)).toContain(`"name":"secretsmanager:${id}"`);
    expect(Object.values(resourcesById(stack, IamRolePolicy))[0]?.policy).toContain(id);
  });

  it("accepts the secret of a database in the same stack", () => {
    const stack = testStack();
    const { masterUserSecret } = new DbInstance(stack, "Db", { instanceClass: "db.t4g.micro" });
    const { secretArn, kmsKeyId: keyArn } = masterUserSecret.get(0);
    const secrets = { A: TaskSecret.fromSecretsManager(secretArn, { field: "password", keyArn }) };
    const cluster = importedCluster(stack, { masterRoleArn: ROLE });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", secrets });
    const arn = "${aws_db_instance.Db.master_user_secret[0].secret_arn}";

    expect(Object.values(resourcesById(stack, IamRolePolicy))[0]?.policy).toContain(`["${arn}"]`);
    expect(secretsOf(connectingById(stack).Web_3C8945DB)).toContain(
      `"id":\${jsonencode(${arn.slice(2, -1)})}`,
    );
  });

  it("gives no right if there is nothing to read, or the role is not known", () => {
    const secrets = { A: TaskSecret.fromParameter("a") };

    expect(resourcesById(task({}, ROLE).stack, IamRolePolicy)).toEqual({});
    expect(resourcesById(task(secrets).stack, IamRolePolicy)).toEqual({});
  });

  it("accepts names that only Terraform knows", () => {
    const stack = testStack();
    const variable = new TerraformVariable(stack, "name", { type: "string" }).stringValue;
    new MesosTask(stack, "Web", {
      cluster: testCluster(stack, { agentCount: 1 }),
      taskName: "web",
      image: "nginx",
      secrets: { A: TaskSecret.fromParameter(variable), B: TaskSecret.fromSecretsManager(variable) },
    });
    const [rights] = Object.values(resourcesById(stack, IamRolePolicy));

    expect(rights?.policy).toContain(':parameter/${trimprefix(var.name, "/")}"');
    expect(rights?.policy).toContain('"Resource":["${var.name}"]');
    expect(secretsOf(connectingById(stack).Web_3C8945DB)).toContain(
      '{"from":"ssm","id":${jsonencode(var.name)}}',
    );
  });

  const PARAMETER =
    'the name of a parameter like "/payments/password": letters, digits and ._-, in at most 15 levels, not beginning with aws or ssm';
  const SECRET =
    'the name or the ARN of a secret in Secrets Manager like "payments/password": letters, digits and /_+=.@-';

  const refused: [TaskSecret, string][] = [
    ...["", "a b", "a/b", "/a/", "//a", "/aws/a", "SSM", "a:1", "/a".repeat(16), "a".repeat(1012)].map(
      (name): [TaskSecret, string] => [
        TaskSecret.fromParameter(name),
        `' must be ${PARAMETER}, got ${JSON.stringify(name)}`,
      ],
    ),
    ...["", "a b", "a:b", "a".repeat(513), ARN.slice(0, -7), ARN.replace("secretsmanager", "ssm")].map(
      (name): [TaskSecret, string] => [
        TaskSecret.fromSecretsManager(name),
        `' must be ${SECRET}, got ${JSON.stringify(name)}`,
      ],
    ),
    [
      TaskSecret.fromParameter("a", { field: "a\\b" }),
      `.field' must be printable ASCII without backslashes, known at synth, got "a\\\\b"`,
    ],
    [
      TaskSecret.fromParameter("a", { keyArn: "my key" }),
      `.keyArn' must be an id of letters, digits and ._:/-, got "my key"; copy it from AWS`,
    ],
  ];

  it.each(refused)("refuses an invalid reference to a secret in AWS: %#", (secret, message) => {
    expect(() => task({ A: secret })).toThrow(new Error(`test/Web: 'secrets.A${message}`));
  });
});
