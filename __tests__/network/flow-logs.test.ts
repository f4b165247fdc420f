import { CloudwatchLogGroup } from "@cdktf/provider-aws/lib/cloudwatch-log-group";
import { FlowLog } from "@cdktf/provider-aws/lib/flow-log";
import { IamRole } from "@cdktf/provider-aws/lib/iam-role";
import { IamRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { type TerraformStack, TerraformVariable } from "cdktf";

import { FlowLogs } from "../../lib";
import { testNetwork, testStack } from "../support/stacks";
import { resourcesById, resourcesOf } from "../support/template";

const KEY = "arn:aws:kms:eu-west-1:123456789012:key/1";
const TAGS = { Name: "demo-flow-logs", "cdktf-mesos:cluster": "demo" };

function synthesized(flowLogs?: FlowLogs): TerraformStack {
  const stack = testStack();
  testNetwork(stack, { flowLogs });
  return stack;
}

describe("FlowLogs", () => {
  it("are not there unless they are asked for", () => {
    expect(resourcesOf(synthesized(), FlowLog)).toEqual([]);
  });

  describe("to CloudWatch", () => {
    const stack = synthesized(FlowLogs.cloudWatch(365, KEY));
    const [group] = Object.keys(resourcesById(stack, CloudwatchLogGroup)).map(
      (id) => `aws_cloudwatch_log_group.${id}`,
    );
    const [role] = Object.keys(resourcesById(stack, IamRole)).map((id) => `aws_iam_role.${id}`);
    const [rights] = Object.keys(resourcesById(stack, IamRolePolicy)).map(
      (id) => `aws_iam_role_policy.${id}`,
    );

    it("record all traffic of the VPC, once their role may write", () => {
      expect(resourcesOf(stack, FlowLog)).toEqual([
        {
          vpc_id: "${aws_vpc.Network_1C6012B5.id}",
          traffic_type: "ALL",
          log_destination_type: "cloud-watch-logs",
          log_destination: `\${${group}.arn}`,
          iam_role_arn: `\${${role}.arn}`,
          tags: TAGS,
          depends_on: [rights],
        },
      ]);
    });

    it("are kept for the configured days, and encrypted with the given key", () => {
      expect(resourcesOf(stack, CloudwatchLogGroup)).toEqual([
        { name_prefix: "demo-flow-logs-", retention_in_days: 365, kms_key_id: KEY, tags: TAGS },
      ]);
      expect(resourcesOf(synthesized(FlowLogs.cloudWatch(1)), CloudwatchLogGroup)).toEqual([
        { name_prefix: "demo-flow-logs-", retention_in_days: 1, tags: TAGS },
      ]);
    });

    it("are written by a role that may do nothing else, and that no other account's flow log takes", () => {
      const [{ assume_role_policy, ...rest }] = resourcesOf(stack, IamRole);
      const [{ policy, role: ofRole }] = resourcesOf(stack, IamRolePolicy);

      expect(rest).toEqual({
        name_prefix: "demo-flow-",
        description: "Flow logs of the network demo; may write to their log group",
        tags: TAGS,
      });
      expect(JSON.parse(assume_role_policy).Statement).toEqual([
        {
          Effect: "Allow",
          Principal: { Service: "vpc-flow-logs.amazonaws.com" },
          Action: "sts:AssumeRole",
          Condition: {
            StringEquals: {
              "aws:SourceAccount": expect.stringMatching(
                /^\$\{data\.aws_caller_identity\.\w+\.account_id\}$/,
              ),
            },
          },
        },
      ]);
      expect(ofRole).toBe(`\${${role}.name}`);
      expect(JSON.parse(policy).Statement).toEqual([
        {
          Effect: "Allow",
          Action: [
            "logs:CreateLogStream",
            "logs:DescribeLogGroups",
            "logs:DescribeLogStreams",
            "logs:PutLogEvents",
          ],
          Resource: `\${${group}.arn}:*`,
        },
      ]);
    });
  });

  it("to a bucket need no role", () => {
    const stack = synthesized(FlowLogs.bucket("arn:aws:s3:::my-logs"));

    expect(resourcesOf(stack, FlowLog)).toEqual([
      {
        vpc_id: "${aws_vpc.Network_1C6012B5.id}",
        traffic_type: "ALL",
        log_destination_type: "s3",
        log_destination: "arn:aws:s3:::my-logs",
        tags: TAGS,
      },
    ]);
    expect(resourcesOf(stack, IamRole)).toEqual([]);
  });

  test.each([
    [FlowLogs.cloudWatch(2), /'flowLogs' must be one of.*\(1, 3, 5, .*got 2\b/],
    [FlowLogs.cloudWatch(1, "my key"), /'flowLogs' must be an id.*got "my key"/],
    [FlowLogs.bucket("my logs"), /'flowLogs' must be an id.*got "my logs"/],
  ])("refuse invalid options (%#)", (flowLogs, message) => {
    const create = () => synthesized(flowLogs);

    expect(create).toThrow("test/Network/FlowLogs: ");
    expect(create).toThrow(message);
  });

  it("fail for days that only Terraform knows", () => {
    const stack = testStack();
    const days = new TerraformVariable(stack, "days", { type: "number" }).numberValue;

    expect(() => testNetwork(stack, { flowLogs: FlowLogs.cloudWatch(days) })).toThrow(
      "test/Network/FlowLogs: 'flowLogs' must be known at synth",
    );
  });
});
