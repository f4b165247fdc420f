import { IamRolePolicy as AwsRolePolicy } from "@cdktf/provider-aws/lib/iam-role-policy";
import { Fn, type ITerraformDependable } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import { followProvider } from "../../../private/aws-provider";
import { Launcher } from "../deployment/launcher";
import type { IMesosCluster } from "../i-mesos-cluster";
import { policyDocument } from "./policy-document";

/**
 * ARN of the IAM role of a cluster's masters.
 *
 * @throws ValidationError if they have none
 */
export function masterRoleOf(scope: Construct, cluster: IMesosCluster): string {
  const { masterRoleArn } = Launcher.of(cluster);
  if (masterRoleArn !== undefined) return masterRoleArn;
  throw new ValidationError(
    scope,
    `'cluster' must have masters with an IAM role to give tasks a role, got ${JSON.stringify(cluster.clusterName)}; ` +
      "on hosts of your own, put an access key into 'secrets' instead, and give MesosCluster.fromAttributes its 'masterRoleArn'",
  );
}

/**
 * Lets the masters assume a role. They need this unless the role is in their account and its trust policy names them. AWS limits the
 * size of all their policies together, so such a role gets none.
 *
 * @see https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html
 */
export function allowMasters(
  scope: Construct,
  cluster: IMesosCluster,
  roleArn: string,
): ITerraformDependable {
  const policy = new AwsRolePolicy(scope, "RoleRights", {
    role: Fn.basename(masterRoleOf(scope, cluster)),
    policy: policyDocument(scope, [{ actions: ["sts:AssumeRole"], resources: [roleArn] }]),
  });
  followProvider(policy, cluster);
  return policy;
}
