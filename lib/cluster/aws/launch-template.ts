import { DataAwsAmi } from "@cdktf/provider-aws/lib/data-aws-ami";
import { DataAwsInstances } from "@cdktf/provider-aws/lib/data-aws-instances";
import {
  LaunchTemplate as AwsLaunchTemplate,
  type LaunchTemplateBlockDeviceMappingsEbs,
} from "@cdktf/provider-aws/lib/launch-template";
import { Annotations, Fn, Lazy, Token } from "cdktf";
import type { Construct } from "constructs";
import { deterministicGzip } from "../../machine/cloud-config";
import { isEbsOptimized } from "../../machine/instance-type";
import { userDataBase64 } from "../../machine/user-data-base64";
import { sha256 } from "../../contracts/hash";
import { tags } from "../../private/tags";
import type { ScalingGroupConfig } from "./scaling-group-config";
import { profileOption } from "../../private/aws-provider";

/** Tag of a machine with a hash of its declaration when AWS started it. A machine without it counts as outdated. */
const DECLARATION_TAG = "cdktf-mesos:declaration";

/** Creates the template from which AWS starts the machines of a group. */
export function createTemplate(
  scope: Construct,
  config: ScalingGroupConfig,
  instanceProfile: string,
): AwsLaunchTemplate {
  const own = tags(config.owner, config.part);
  const userData = () => Fn.sensitive(templateUserData(scope, config)) as string;
  userData(); // refuses one that is too large
  const image = new DataAwsAmi(scope, "Image", {
    filter: [{ name: "image-id", values: [config.imageId] }],
    // Publishers deprecate their images after a while, and a search then leaves them out.
    includeDeprecated: true,
  });
  return new AwsLaunchTemplate(scope, "Template", {
    namePrefix: `${config.groupName}-`,
    imageId: config.imageId,
    instanceType: config.instanceType,
    instanceMarketOptions: config.spot ? { marketType: "spot" } : undefined,
    ebsOptimized: isEbsOptimized(config.instanceType) ? "true" : undefined,
    keyName: config.keyName,
    iamInstanceProfile: { name: instanceProfile },
    userData: Lazy.stringValue({ produce: userData }),
    metadataOptions: { httpEndpoint: "enabled", httpTokens: "required", httpPutResponseHopLimit: 1 },
    networkInterfaces: [
      {
        associatePublicIpAddress: String(config.publicAddresses),
        securityGroups: [config.securityGroupId],
        deleteOnTermination: "true",
      },
    ],
    blockDeviceMappings: [{ deviceName: image.rootDeviceName, ebs: rootVolume(config) }],
    tagSpecifications: [
      { resourceType: "instance", tags: { ...own, [DECLARATION_TAG]: declaration(scope, config) } },
      { resourceType: "volume", tags: own },
    ],
    tags: own,
  });
}

/** Other bytes would give the template a new version, and its machines another tag. */
function templateUserData(scope: Construct, config: ScalingGroupConfig): string {
  return userDataBase64(scope, config.userData(), deterministicGzip);
}

function rootVolume({
  rootDiskGiB,
  volumeGiB,
  volumeKeyArn,
}: ScalingGroupConfig): LaunchTemplateBlockDeviceMappingsEbs {
  return {
    volumeType: "gp3",
    volumeSize: rootDiskGiB ?? volumeGiB,
    encrypted: "true",
    kmsKeyId: volumeKeyArn,
    deleteOnTermination: "true",
  };
}

/**
 * Finds the machines of a group that differ from their declaration. AWS starts new ones as declared, and leaves the others as they are.
 *
 * @returns Terraform expression, in its own language, for their names, each with its id
 */
export function outdatedInGroup(scope: Construct, config: ScalingGroupConfig): string {
  const { groupName } = config;
  const ofGroup = { name: "tag:aws:autoscaling:groupName", values: [groupName] };
  const current = { name: `tag:${DECLARATION_TAG}`, values: [declaration(scope, config)] };
  const [all, newest] = [
    new DataAwsInstances(scope, "Machines", { filter: [ofGroup] }),
    new DataAwsInstances(scope, "CurrentMachines", { filter: [ofGroup, current] }),
  ].map(({ friendlyUniqueId }) => `data.aws_instances.${friendlyUniqueId}.ids`);
  return `[for id in setsubtract(${all}, ${newest}) : "${groupName} \${id}"]`;
}

/** Hash of the type, image, user-data and disk, which `outdatedMachines` compares for other machines. Later tasks may still change it. */
function declaration(scope: Construct, config: ScalingGroupConfig): string {
  const { instanceType, spot, imageId, volumeGiB, rootDiskGiB = volumeGiB } = config;
  const image = Token.isUnresolved(imageId) ? "looked up" : imageId;
  const produce = () => {
    const parts = [instanceType, spot, image, templateUserData(scope, config), rootDiskGiB];
    return sha256(JSON.stringify(parts)).slice(0, 12);
  };
  return Lazy.stringValue({ produce });
}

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
