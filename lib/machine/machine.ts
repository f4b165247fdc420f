import { Instance as AwsInstance } from "@cdktf/provider-aws/lib/instance";
import { Fn, type IResolveContext, type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import { USER_DATA_TAG } from "../contracts/aws-tags";
import { preserveAttribute } from "../private/preserved-value";
import { tags } from "../private/tags";
import { isEbsOptimized } from "./instance-type";

/** Network interface of a machine: either an existing one, which outlives the machine, or its own. */
export interface MachineAttachment {
  /** Id of the interface that outlives the machine. */
  readonly networkInterfaceId?: string;
  /** Id of the subnet of that interface. */
  readonly interfaceSubnetId?: string;
  /** Id of the subnet of the machine's own interface. */
  readonly subnetId?: string;
  readonly securityGroupIds?: string[];
  readonly publicAddress?: boolean;
  /**
   * Number of IPv6 addresses of the machine's own interface. The provider changes it in place.
   *
   * @default - as many as it has, or as its subnet assigns
   */
  readonly ipv6Count?: number;
}

/** Properties for `Machine`. */
export interface MachineProps {
  readonly owner: string;
  /** Last part of the machine's name. */
  readonly part: string;
  readonly imageId: string;
  readonly instanceType: string;
  readonly keyName: string;
  readonly instanceProfile: string;
  readonly volumeGiB: number;
  /** Size of the root disk if the program sets one, instead of `volumeGiB`. */
  readonly rootDiskGiB?: number;
  /** ARN of the KMS key that encrypts the volume; by default the account's own key does. */
  readonly volumeKeyArn?: string;
  readonly attachment: MachineAttachment;
  readonly userDataBase64: string;
  /** `contentEndings` of `userDataBase64`, as that may be a reference. */
  readonly userDataEndings: readonly string[];
  /** Whether it is a spot instance, which AWS may end. */
  readonly spot?: boolean;
  readonly dependsOn: ITerraformDependable[];
}

/**
 * Attributes whose changes apply to new machines only, so that no deploy replaces or restarts a node that works.
 *
 * The first group changes in our configuration. The second group changes in AWS: its values differ after a machine was
 * stopped, resized or repaired by hand. To replace a machine on purpose, use `terraform apply -replace=…`: the new machine
 * gets the current values of all of them.
 *
 * @see https://github.com/hashicorp/terraform-provider-aws/blob/main/internal/service/ec2/ec2_instance.go
 * `ForceNew` in its schema marks attributes that replace an instance; `resourceInstanceRead` and
 * `readBlockDevicesFromInstance` show how each attribute is read.
 */
const NOT_FOLLOWED = [
  // A new image or changed scripts.
  "ami",
  "key_name",
  "user_data",
  "user_data_base64",
  `tags["${USER_DATA_TAG}"]`,
  // Other subnets, or another number of zones: `retainSubnets` refuses a plan that would remove the subnet of a machine.
  "subnet_id",
  "availability_zone",
  // A spot instance, or no longer one.
  "instance_market_options",

  // Reads as whether the interface has a public address now, not as what was requested at launch: false while a machine is
  // stopped, true once an Elastic IP is associated.
  "associate_public_ip_address",
  // Some types are always optimized, whatever the configuration says.
  "ebs_optimized",
  // A root volume restored from a snapshot has the encryption and the key of that snapshot.
  "root_block_device[0].encrypted",
  "root_block_device[0].kms_key_id",
  // AWS refuses to shrink a volume that was enlarged, and for hours to change its type again.
  "root_block_device[0].volume_size",
  "root_block_device[0].volume_type",
];

/** One EC2 instance with its user-data. */
export class Machine extends Construct {
  public readonly instance: AwsInstance;
  /** Value of its tag `Name`. */
  public readonly name: string;
  /** The declared properties. The machine itself may be older, and differ from them. */
  public readonly declared: MachineProps;

  constructor(scope: Construct, id: string, props: MachineProps) {
    super(scope, id);
    this.declared = props;
    const { networkInterfaceId, subnetId, securityGroupIds, publicAddress, ipv6Count } = props.attachment;
    const name = tags(props.owner, props.part);
    this.name = name.Name as string;
    this.instance = new AwsInstance(this, "Resource", {
      ami: props.imageId,
      instanceType: props.instanceType,
      instanceMarketOptions: props.spot === true ? { marketType: "spot" } : undefined,
      ebsOptimized: isEbsOptimized(props.instanceType) || undefined,
      keyName: props.keyName,
      iamInstanceProfile: props.instanceProfile,
      primaryNetworkInterface: networkInterfaceId === undefined ? undefined : { networkInterfaceId },
      subnetId,
      vpcSecurityGroupIds: securityGroupIds,
      associatePublicIpAddress: publicAddress,
      ipv6AddressCount: ipv6Count,
      // Otherwise each plan prints 15 KB of base64 for each new machine.
      userDataBase64: Fn.sensitive(props.userDataBase64),
      // With a hop limit of 1, tokens of the metadata service cannot cross the overlay's bridge, so containers cannot use the
      // machine's role.
      metadataOptions: { httpEndpoint: "enabled", httpTokens: "required", httpPutResponseHopLimit: 1 },
      rootBlockDevice: {
        volumeType: "gp3",
        volumeSize: props.rootDiskGiB ?? props.volumeGiB,
        encrypted: true,
        kmsKeyId: props.volumeKeyArn,
        deleteOnTermination: true,
        tags: name,
      },
      tags: name,
      dependsOn: props.dependsOn,
      lifecycle: { ignoreChanges: NOT_FOLLOWED, replaceTriggeredBy: securityGroupIds?.map(vpcOf) },
    });
  }

  /** Resource address in Terraform, for `-replace`. */
  public get address(): string {
    return `aws_instance.${this.instance.friendlyUniqueId}`;
  }

  /**
   * Keeps the instance type of an existing machine when the configured type changes. Otherwise AWS stops and resizes it.
   *
   * @param refusal error that stops a plan if the existing machine has another type than the configured one; it may use
   * the expression `self.instance_type`. Without it, the plan continues.
   */
  public preserveType(refusal?: string): void {
    const type = `"${this.instance.instanceTypeInput}"`;
    const message = refusal === undefined ? undefined : () => refusal;
    preserveAttribute(this.instance, "instance_type", type, message);
  }
}

/**
 * Reference to the VPC of a security group that the same stack creates. A machine cannot follow its group to another VPC, so only
 * then it is replaced.
 */
function vpcOf(securityGroupId: string): string {
  const produce = (context: IResolveContext) => {
    // cdktf resolves this list with braces, and CDK Terrain without them.
    context.suppressBraces = true;
    return String(context.resolve(securityGroupId)).replace(/\.id$/, ".vpc_id");
  };
  return Lazy.stringValue({ produce });
}
