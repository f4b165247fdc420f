import { CloudwatchLogGroup as AwsLogGroup } from "@cdktf/provider-aws/lib/cloudwatch-log-group";
import { DataAwsCallerIdentity } from "@cdktf/provider-aws/lib/data-aws-caller-identity";
import {
  FlowLog as AwsFlowLog,
  type FlowLogConfig as AwsFlowLogConfig,
} from "@cdktf/provider-aws/lib/flow-log";
import { IamRole as AwsRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Construct } from "constructs";
import { tags } from "../private/tags";
import { refuseHcl } from "../private/refuse-hcl";
import { validateIdentifier, validateRetentionDays } from "../private/value-checks";
import { allowing } from "../private/iam-policy";

/** Arguments of an `aws_flow_log` that define the destination of its records. */
type Destination = Pick<
  AwsFlowLogConfig,
  "logDestination" | "logDestinationType" | "iamRoleArn" | "dependsOn"
>;

/** Destination of the flow logs of a `Network`, which record its traffic. AWS charges for what they record. */
export class FlowLogs {
  /**
   * Stores the flow logs in a new CloudWatch log group, which is destroyed together with the network.
   *
   * They are written with a role that can write to this log group and do nothing else.
   *
   * @param days days to keep the records: 1, 3, 5, 7, 14, 30 or another retention period that CloudWatch accepts
   * @param keyArn ARN of a KMS key that encrypts the records; its policy must let CloudWatch use it. By default a key owned
   * by AWS encrypts them.
   * @see https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutRetentionPolicy.html
   */
  public static cloudWatch(days: number, keyArn?: string): FlowLogs {
    return new FlowLogs((scope, owner) => {
      validateRetentionDays(scope, "flowLogs", days);
      validateIdentifier(scope, "flowLogs", keyArn);
      return toCloudWatch(scope, owner, days, keyArn);
    });
  }

  /**
   * Stores the flow logs in an existing S3 bucket. Its lifecycle rules decide how long they are kept, and its policy must
   * let AWS write.
   *
   * @param bucketArn ARN of the bucket
   * @see https://docs.aws.amazon.com/vpc/latest/userguide/flow-logs-s3-permissions.html
   */
  public static bucket(bucketArn: string): FlowLogs {
    return new FlowLogs((scope) => {
      validateIdentifier(scope, "flowLogs", bucketArn);
      return { logDestinationType: "s3", logDestination: bucketArn };
    });
  }

  private constructor(private readonly destination: (scope: Construct, owner: string) => Destination) {}

  /** @internal */
  public _record(network: Construct, owner: string, vpcId: string): void {
    const scope = new Construct(network, "FlowLogs");
    new AwsFlowLog(scope, "Resource", {
      vpcId,
      trafficType: "ALL",
      ...this.destination(scope, owner),
      tags: tags(owner, "flow-logs"),
    });
  }
}

/** @see https://docs.aws.amazon.com/vpc/latest/userguide/flow-logs-iam-role.html */
function toCloudWatch(scope: Construct, owner: string, days: number, kmsKeyId?: string): Destination {
  refuseHcl(scope);
  const group = new AwsLogGroup(scope, "Group", {
    namePrefix: `${owner}-flow-logs-`,
    retentionInDays: days,
    kmsKeyId,
    tags: tags(owner, "flow-logs"),
  });
  const role = new AwsRole(scope, "Role", {
    namePrefix: `${owner}-flow-`,
    description: `Flow logs of the network ${owner}; may write to their log group`,
    assumeRolePolicy: allowing({
      Principal: { Service: "vpc-flow-logs.amazonaws.com" },
      Action: "sts:AssumeRole",
      // Only flow logs of this account may assume the role.
      Condition: {
        StringEquals: { "aws:SourceAccount": new DataAwsCallerIdentity(scope, "Account").accountId },
      },
    }),
    tags: tags(owner, "flow-logs"),
  });
  const rights = new AwsRolePolicy(scope, "Rights", {
    role: role.name,
    policy: allowing({
      Action: [
        "logs:CreateLogStream",
        "logs:DescribeLogGroups",
        "logs:DescribeLogStreams",
        "logs:PutLogEvents",
      ],
      Resource: `${group.arn}:*`,
    }),
  });
  return {
    logDestinationType: "cloud-watch-logs",
    logDestination: group.arn,
    iamRoleArn: role.arn,
    dependsOn: [rights],
  };
}
