import type { TerraformStack } from "cdktf";

import { MesosTask, TaskRole, type TaskRoleProps, type TaskRoleStatement } from "../../lib";
import { importedCluster } from "../support/stacks";
import type { Case } from "./case";

const IAM = "arn:aws:iam::123456789012";
const cluster = (stack: TerraformStack) => importedCluster(stack, { masterRoleArn: `${IAM}:role/masters` });

function role(like: string, props: (text: string) => Partial<TaskRoleProps>): Case<string> {
  return {
    like: [like],
    put: (stack, text) => void new TaskRole(stack, "Role", { cluster: cluster(stack), ...props(text) }),
  };
}

function statement(like: string, part: (text: string) => TaskRoleStatement): Case<string> {
  return role(like, (text) => ({ statements: [{ actions: ["s3:*"], resources: ["*"], ...part(text) }] }));
}

function granting(like: string, grant: (role: TaskRole, text: string) => void): Case<string> {
  return {
    like: [like],
    put: (stack, text) => grant(new TaskRole(stack, "Role", { cluster: cluster(stack) }), text),
  };
}

const [BUCKET, PLACE] = ["arn:aws:s3:::files", "eu-west-1:123456789012"];

const GRANTS = [
  ...(["grantRead", "grantPut", "grantDelete", "grantWrite", "grantReadWrite"] as const).flatMap((name) => [
    [`TaskRole.${name}.bucket`, granting("arn:aws:s3:::seven", (one, arn) => one[name](arn))] as const,
    [
      `TaskRole.${name}.objectsKeyPattern`,
      granting("seven/*", (one, keys) => one[name](BUCKET, keys)),
    ] as const,
  ]),
  ...(
    [
      ["queue", `sqs:${PLACE}:seven`, "grantSendMessages", "grantConsumeMessages"],
      ["table", `dynamodb:${PLACE}:table/seven`, "grantReadData", "grantWriteData", "grantReadWriteData"],
      ["secret", `secretsmanager:${PLACE}:secret:seven-AbCdEf`, "grantReadSecret", "grantWriteSecret"],
    ] as const
  ).flatMap(([kind, like, ...names]) =>
    names.map(
      (name) =>
        [`TaskRole.${name}.${kind}`, granting(`arn:aws:${like}`, (one, arn) => one[name](arn))] as const,
    ),
  ),
];

export const ROLE_TEXTS: Record<string, Case<string>> = {
  ...Object.fromEntries(GRANTS),
  "GrantOptions.keyArn": granting(`arn:aws:kms:${PLACE}:key/seven`, (one, keyArn) =>
    one.grantRead(BUCKET, "*", { keyArn }),
  ),
  "TaskRole.fromRoleArn.roleArn": {
    like: [`${IAM}:role/seven`],
    put: (stack, arn) =>
      void new MesosTask(stack, "Task", {
        cluster: cluster(stack),
        taskName: "web",
        image: "nginx",
        role: TaskRole.fromRoleArn(stack, "Role", arn),
      }),
  },
  "TaskRoleProps.description": role("a description", (description) => ({ description })),
  "TaskRoleProps.managedPolicyArns": role(`${IAM}:policy/seven`, (arn) => ({ managedPolicyArns: { arn } })),
  "TaskRoleProps.path": role("/seven/", (path) => ({ path })),
  "TaskRoleProps.permissionsBoundary": role(`${IAM}:policy/seven`, (arn) => ({ permissionsBoundary: arn })),
  "TaskRoleProps.roleName": role("seven", (roleName) => ({ roleName })),
  "TaskRoleStatement.actions": statement("s3:Seven", (one) => ({ actions: [one] })),
  "TaskRoleStatement.conditions": statement("a value", (key) => ({ conditions: { StringLike: { key } } })),
  "TaskRoleStatement.notActions": statement("s3:Seven", (one) => ({ actions: undefined, notActions: [one] })),
  "TaskRoleStatement.notResources": statement("arn:aws:s3:::seven", (one) => ({
    resources: undefined,
    notResources: [one],
  })),
  "TaskRoleStatement.resources": statement("arn:aws:s3:::seven", (one) => ({ resources: [one] })),
  "TaskRoleStatement.sid": statement("Seven", (sid) => ({ sid })),
};
