import { CloudwatchLogGroup } from "@cdktf/provider-aws/lib/cloudwatch-log-group";
import { IamRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Instance } from "@cdktf/provider-aws/lib/instance";
import { LaunchTemplate } from "@cdktf/provider-aws/lib/launch-template";
import { TerraformVariable } from "cdktf";

import type { MesosClusterProps } from "../../lib/cluster/aws/cluster-props";
import { userDataFiles } from "../../client/stacks/user-data";
import { testCluster, testStack } from "../support/stacks";
import { type Block, resourcesById, resourcesOf } from "../support/template";

/** A cluster with agents of every kind. */
function synthesized(props: Partial<MesosClusterProps>) {
  const stack = testStack();
  const cluster = testCluster(stack, { agentCount: 1, ...props });
  cluster.addAgentGroup("Big", { agentType: "m7i.large" });
  cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 3 });
  return stack;
}

/** The setting that turns on the unit of an agent, for each user-data of the stack. */
function settingsIn(stack: ReturnType<typeof testStack>): (string | undefined)[] {
  const locals = JSON.stringify(stack.toTerraform());
  const texts = new Set(locals.match(/(?<!"secret_string_wo":")H4sI[\w+/=]{1000,}/g));
  return [...texts]
    .map((text) => userDataFiles(text).find(({ path }) => path.endsWith("/node.env"))?.content ?? "")
    .filter((settings) => settings.includes('NODE_ROLE="agent"'))
    .map((settings) => /^TASK_LOG_GROUP=.*$/m.exec(settings)?.[0]);
}

describe("the output of tasks in CloudWatch", () => {
  const stack = synthesized({ taskLogDays: 30 });
  const [group] = Object.keys(resourcesById(stack, CloudwatchLogGroup));

  it("has a log group, which keeps it for the given days", () => {
    expect(resourcesOf(stack, CloudwatchLogGroup)).toEqual([
      {
        name: "demo-task-logs",
        retention_in_days: 30,
        tags: { Name: "demo-task-logs", "cdktf-mesos:cluster": "demo" },
      },
    ]);
  });

  it("is written by the roles of all agents, which can do nothing else there, and not by masters", () => {
    const policies = (resourcesOf(stack, IamRolePolicy) as Block[]).filter(({ policy }) =>
      String(policy).includes("logs:"),
    );
    const roles = Object.entries(resourcesById(stack, IamRole))
      .filter(([, { description }]) => /^Agents /.test(String((description as string) ?? "")))
      .map(([id]) => `\${basename(aws_iam_role.${id}.arn)}`);

    expect(roles).toHaveLength(2);
    expect(policies.map(({ role }) => role).sort()).toEqual(roles.sort());
    for (const { policy } of policies) {
      expect(JSON.parse(policy).Statement).toEqual([
        {
          Effect: "Allow",
          Action: ["logs:CreateLogStream", "logs:PutLogEvents"],
          Resource: `\${aws_cloudwatch_log_group.${group}.arn}:*`,
        },
      ]);
    }
  });

  it("is sent by agents of all groups", () => {
    expect(resourcesOf(stack, Instance)).toHaveLength(3);
    expect(resourcesOf(stack, LaunchTemplate)).toHaveLength(1);
    expect(settingsIn(stack)).toEqual(Array(3).fill('TASK_LOG_GROUP="demo-task-logs"'));
  });

  it("is off by default: no log group, no rights, and no agent sends anything", () => {
    const other = synthesized({});

    expect(resourcesOf(other, CloudwatchLogGroup)).toEqual([]);
    expect(JSON.stringify(resourcesOf(other, IamRolePolicy))).not.toContain("logs:");
    expect(settingsIn(other)).toEqual([undefined, undefined, undefined]);
  });

  it.each([0, 2, 30.5, NaN])("fails for %d days", (taskLogDays) => {
    expect(() => synthesized({ taskLogDays })).toThrow(
      `test/Cluster: 'taskLogDays' must be one of CloudWatch's retention periods in days (1, 3, 5, `,
    );
  });

  it("fails for days that only Terraform knows", () => {
    const other = testStack();
    const taskLogDays = new TerraformVariable(other, "days", { type: "number" }).numberValue;

    expect(() => testCluster(other, { taskLogDays })).toThrow(
      "test/Cluster: 'taskLogDays' must be known at synth",
    );
  });
});
