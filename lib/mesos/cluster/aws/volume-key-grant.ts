import { Annotations, Token } from "cdktf";
import type { Construct } from "constructs";
import { profileOption } from "../../../private/aws-provider";

/** Operations with the key of an encrypted volume that AWS needs. */
const OPERATIONS =
  "Encrypt Decrypt ReEncryptFrom ReEncryptTo GenerateDataKey GenerateDataKeyWithoutPlaintext DescribeKey CreateGrant";

/**
 * Prints at synth the command that lets AWS start a scaling group's machines, whose volumes a KMS key encrypts.
 *
 * It is not a resource: the key's policy may allow this already, whoever deploys may have no right to change who uses the key, and the
 * role exists only once an account has had a group.
 *
 * @see https://docs.aws.amazon.com/autoscaling/ec2/userguide/key-policy-requirements-EBS-encryption.html
 */
export function explainKeyGrant(scope: Construct, keyArn: string): void {
  const key = Token.isUnresolved(keyArn) ? "KEY_ARN" : keyArn;
  const [, partition = "aws", , region = "REGION"] = key.split(":");
  const role = "role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling";
  const profile = profileOption(scope);
  Annotations.of(scope).addInfo(
    "AWS starts these machines with a role of its own, which must be allowed to use the key in 'volumeKeyArn'. " +
      "Otherwise they end at once with Client.InternalError. Unless the key's policy allows it, run this once:\n\n" +
      `  aws kms create-grant --region ${region}${profile} --key-id ${key} --operations ${OPERATIONS} \\\n` +
      `    --grantee-principal "arn:${partition}:iam::$(aws sts get-caller-identity${profile} --query Account --output text):${role}"\n\n` +
      "If your account has never had a scaling group, create that role first:\n\n" +
      `  aws iam create-service-linked-role${profile} --aws-service-name autoscaling.amazonaws.com\n`,
  );
}
