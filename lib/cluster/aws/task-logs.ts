import { CloudwatchLogGroup as AwsLogGroup } from "@cdktf/provider-aws/lib/cloudwatch-log-group";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Fn } from "cdktf";
import { Construct } from "constructs";
import { tags } from "../../private/tags";
import type { NodeSettings } from "../../machine/setup/machine-user-data";
import { allowing } from "../../private/iam-policy";

/** CloudWatch log group to which agents send the output of their tasks. It is destroyed together with the cluster. */
export class TaskLogs extends Construct {
  /** Settings of agents that send the output. */
  public readonly nodeSettings: NodeSettings;
  private readonly group: AwsLogGroup;

  /** @param days to keep the output: one of CloudWatch's retention periods */
  constructor(scope: Construct, id: string, owner: string, days: number) {
    super(scope, id);
    // User-data contains the name, so it must be known at synth.
    const name = `${owner}-task-logs`;
    this.nodeSettings = { TASK_LOG_GROUP: name };
    this.group = new AwsLogGroup(this, "Resource", {
      name,
      retentionInDays: days,
      tags: tags(owner, "task-logs"),
    });
  }

  /**
   * Lets a role create streams in this log group and write to them, and do nothing else with it.
   *
   * @param scope parent of the policy
   */
  public allow(scope: Construct, roleArn: string): void {
    new AwsRolePolicy(scope, "LogRights", {
      role: Fn.basename(roleArn),
      policy: allowing({
        Action: ["logs:CreateLogStream", "logs:PutLogEvents"],
        Resource: `${this.group.arn}:*`,
      }),
    });
  }
}
