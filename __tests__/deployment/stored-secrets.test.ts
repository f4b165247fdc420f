import { SecretsmanagerSecret } from "@cdktf/provider-aws/lib/secretsmanager-secret";
import { SecretsmanagerSecretVersion } from "@cdktf/provider-aws/lib/secretsmanager-secret-version";
import { SsmParameter } from "@cdktf/provider-aws/lib/ssm-parameter";
import { type TerraformResource, type TerraformStack, Testing } from "cdktf";

import { dependenciesOf, withNeeds } from "../../cli/deploy/part/dependencies";
import type { Template } from "../../client/stacks/template";
import { MesosJob, MesosTask, type MesosTaskProps, TaskRole, TaskSecret } from "../../lib";
import { importedCluster, testStack } from "../support/stacks";

const [WEB, VALUE] = ["null_resource.Web_3C8945DB", "aws_secretsmanager_secret_version.Value"];
const ARN = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:payments/api-a1B2c3";
const { fromParameter, fromSecretsManager } = TaskSecret;

function common(stack: TerraformStack, A: TaskSecret) {
  const cluster = importedCluster(stack, { masterRoleArn: "arn:aws:iam::123456789012:role/masters" });
  return { cluster, image: "app:1", secrets: { A } };
}

function task(stack: TerraformStack, secret: TaskSecret, more: Partial<MesosTaskProps> = {}): MesosTask {
  return new MesosTask(stack, "Web", { ...common(stack, secret), taskName: "web", ...more });
}

/** The addresses for which a resource waits. */
function needsOf(stack: TerraformStack, address: string): string[] {
  const all = dependenciesOf(JSON.parse(Testing.synth(stack)) as Template);
  return [...withNeeds(all, all.get(address) ?? [])];
}

describe("a task whose secret a resource of its stack writes", () => {
  type Id = (secret: SecretsmanagerSecret) => string;

  it.each<[string, Id, Id]>([
    ["two attributes", ({ arn }) => arn, ({ id }) => id],
    ["a name and an attribute", () => "payments/api", ({ id }) => id],
    ["an attribute and a name", ({ arn }) => arn, () => "payments/api"],
    ["an ARN and a name", () => ARN, () => "payments/api"],
  ])("waits for that version and no other, if they have %s", (_, ofTask, ofVersion) => {
    const stack = testStack();
    const secret = new SecretsmanagerSecret(stack, "Secret", { name: "payments/api" });
    task(stack, fromSecretsManager(ofTask(secret)));
    new SecretsmanagerSecretVersion(stack, "Value", { secretId: ofVersion(secret) });
    new SecretsmanagerSecretVersion(stack, "Other", { secretId: "payments/other" });

    expect(needsOf(stack, WEB).filter((one) => one.includes("_version."))).toEqual([VALUE]);
  });

  it("waits for a parameter, also as a job, and with a secret that is added later", () => {
    const stack = testStack();
    const job = new MesosJob(stack, "Job", { ...common(stack, fromParameter("/first")), jobName: "job" });
    job.addSecret("B", fromParameter("/second"));
    for (const id of ["first", "second", "other"])
      new SsmParameter(stack, id, { name: `/${id}`, type: "SecureString" });
    const needs = needsOf(
      stack,
      `null_resource.${(job.node.defaultChild as TerraformResource).friendlyUniqueId}`,
    );

    expect(needs.filter((one) => one.startsWith("aws_ssm"))).toEqual([
      "aws_ssm_parameter.first",
      "aws_ssm_parameter.second",
    ]);
  });

  it("does not wait for one that waits for the task", () => {
    const stack = testStack();
    const dependsOn = [task(stack, fromSecretsManager("payments/api"))];
    new SecretsmanagerSecretVersion(stack, "Value", { secretId: "payments/api", dependsOn });

    expect(needsOf(stack, WEB)).not.toContain(VALUE);
  });
});

it("the synth refuses tasks whose rights do not fit into the masters' role together", () => {
  const stack = testStack();
  const { cluster, image } = common(stack, fromParameter("/a"));
  const add = (taskName: string, more: Partial<MesosTaskProps>) =>
    new MesosTask(stack, taskName, { cluster, image, taskName, ...more });
  for (const name of ["a", "b", "c", "d", "e"])
    add(name, {
      secrets: { A: fromParameter(`/${name.repeat(940)}`), B: fromParameter(`/${"x".repeat(900)}`) },
    });
  expect(() => Testing.synth(stack, true)).not.toThrow();

  const role = TaskRole.fromRoleArn(stack, "Role", "arn:aws:iam::123456789012:role/application");
  add("f", { role });

  expect(() => Testing.synth(stack, true)).toThrow(
    /at most 10240 characters.*at least 10\d{3} in 6 policies/,
  );
});
