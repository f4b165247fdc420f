import { IamInstanceProfile as AwsInstanceProfile } from "@cdktf/provider-aws/lib/iam-instance-profile";
import { IamRole as AwsRole } from "@cdktf/provider-aws/lib/iam-role";
import { Construct } from "constructs";
import { tags } from "../../private/tags";
import { allowing } from "../../private/iam-policy";

/** Properties for `NodeInstanceProfile`. */
export interface NodeInstanceProfileProps {
  readonly owner: string;
  /** Last part of the name. */
  readonly part: string;
  /** Description of the role: the machines that use it, and their rights. */
  readonly description: string;
}

/**
 * IAM role and instance profile of machines. They come without rights, so programs on the machines cannot use the AWS
 * account. `SecretRights` adds the right to read secrets to the role of masters, and `TaskLogs` the right to write to a log group to
 * that of agents.
 */
export class NodeInstanceProfile extends Construct {
  public readonly instanceProfileName: string;
  public readonly roleArn: string;

  constructor(scope: Construct, id: string, { owner, part, description }: NodeInstanceProfileProps) {
    super(scope, id);
    const role = new AwsRole(this, "Role", {
      namePrefix: `${owner}-node-`,
      description,
      // This service name is valid in all partitions, including China.
      assumeRolePolicy: allowing({ Principal: { Service: "ec2.amazonaws.com" }, Action: "sts:AssumeRole" }),
      // Tasks of other stacks may have added rights to the role.
      forceDetachPolicies: true,
      tags: tags(owner, part),
    });
    this.roleArn = role.arn;
    this.instanceProfileName = new AwsInstanceProfile(this, "Resource", {
      namePrefix: `${owner}-node-`,
      role: role.name,
      tags: tags(owner, part),
    }).name;
  }
}
