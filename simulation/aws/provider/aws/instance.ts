import type { CloudObject } from "../cloud";
import { CloudError } from "../problem";
import type { Change, Rules, World } from "../rules";
import { blocksIn, type Computed, type Fields, sameValue, UNKNOWN } from "../value";
import { elasticAddress, freeAddress, freePublicAddress, refuseAddresses, vpcOf } from "./addresses";
import { volumes } from "./block-device";
import { text, texts } from "./checks";
import { freshPublicSide } from "./instance-power";
import { ipv6Addresses, planIpv6Addresses } from "./ipv6";
import { identity, newId, privateDns, publicDns } from "./naming";
import { attachedInstance } from "./network-interface";
import { refuseForeignGroups } from "./security-group";
import { refuseUserData } from "./user-data";
import { zoneNames } from "./zones";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/instance */
export const INSTANCE: Rules = {
  plan: planUpdate,
  create: launch,
  update: (before, after, world) => {
    refuseUserData(after);
    refuseForeignGroups(texts(after.vpc_security_group_ids), vpcOf(before.subnet_id, world), world);
    refuseSmallerVolume(before, after);
    return { ...ipv6Addresses(after, world), ...(after.public_ip === UNKNOWN && restarted(before, world)) };
  },
  read: found,
  remove: (object) => {
    if (object.disable_api_termination !== true || object.force_destroy === true) return;
    throw new CloudError(
      "OperationNotPermitted",
      `The instance '${object.id}' may not be terminated. Modify its 'disableApiTermination' instance attribute and try again.`,
    );
  },
};

/** Attributes whose change stops and starts the machine, which may give it another public address. */
const RESTARTING = ["instance_type", "user_data", "user_data_base64"];

function planUpdate(change: Change): string[] {
  const { prior, planned } = change;
  planIpv6Addresses(change);
  if (prior === null || RESTARTING.every((name) => sameValue(prior[name], planned[name]))) return [];
  planned.public_ip = UNKNOWN;
  planned.public_dns = UNKNOWN;
  planned.instance_state = UNKNOWN;
  return planned.user_data_replace_on_change === true ? ["user_data", "user_data_base64"] : [];
}

/** `spot` if the object is a spot instance. */
export function marketOf({ instance_market_options: options }: Fields): string | undefined {
  return text(blocksIn(options)[0]?.market_type);
}

function launch(object: Fields, world: World): Computed {
  refuseUserData(object);
  const ami = text(object.ami);
  if (ami !== undefined && !ami.startsWith("ami-")) {
    throw new CloudError("InvalidAMIID.Malformed", `Invalid id: "${ami}" (expecting "ami-...")`);
  }
  const network = chosenInterface(object, world) ?? newInterface(object, world);
  const root = volumes(object.root_block_device, "/dev/sda1", world);
  return {
    ...identity("i", "instance", world),
    ...network,
    ...ipv6Addresses(object, world),
    private_dns: privateDns(text(network.private_ip) ?? "", world.region),
    instance_state: "running",
    instance_lifecycle: marketOf(object) ?? "",
    instance_initiated_shutdown_behavior: "stop",
    tenancy: "default",
    root_block_device: root,
    ebs_block_device: volumes(object.ebs_block_device, "", world),
    metadata_options: [
      { http_put_response_hop_limit: 1, http_tokens: "optional", instance_metadata_tags: "disabled" },
    ],
    primary_network_interface: [{ delete_on_termination: false }],
  };
}

/** Attributes that an instance takes over from an existing interface. */
function chosenInterface(object: Fields, world: World): Computed | undefined {
  const [block] = [object.primary_network_interface, object.network_interface].flatMap(blocksIn);
  const id = text(block?.network_interface_id);
  if (id === undefined) return undefined;
  if (attachedInstance(id, world) !== undefined) {
    throw new CloudError("InvalidNetworkInterface.InUse", `Interface: [${id}] in use.`);
  }
  const chosen = world.cloud.get("aws_network_interface", id);
  const publicIp = text(elasticAddress(id, world)?.public_ip) ?? "";
  return {
    primary_network_interface_id: id,
    private_ip: chosen?.private_ip ?? freeAddress(undefined, world),
    subnet_id: chosen?.subnet_id ?? "",
    vpc_security_group_ids: chosen?.security_groups ?? [],
    availability_zone: zoneOf(chosen?.subnet_id as string | undefined, world),
    associate_public_ip_address: publicIp !== "",
    ...publicSide(publicIp, world),
  };
}

/** Attributes of an instance that gets a new interface. */
function newInterface(object: Fields, world: World): Computed {
  const subnet = text(object.subnet_id);
  if (subnet === undefined) {
    throw new CloudError("VPCIdNotSpecified", "No default VPC for this user: the instance needs subnet_id.");
  }
  refuseAddresses(texts([object.private_ip ?? null]), subnet, world);
  refuseForeignGroups(texts(object.vpc_security_group_ids), vpcOf(subnet, world), world);
  const vpc = world.cloud.get("aws_vpc", vpcOf(subnet, world));
  const isPublic = wantsPublicAddress(object, subnet, world);
  return {
    primary_network_interface_id: newId("eni"),
    private_ip: text(object.private_ip) ?? freeAddress(subnet, world),
    vpc_security_group_ids: texts([vpc?.default_security_group_id ?? null]),
    availability_zone: zoneOf(subnet, world),
    associate_public_ip_address: isPublic,
    ...publicSide(isPublic ? freePublicAddress(world) : "", world),
  };
}

function wantsPublicAddress(object: Fields, subnet: string, { cloud }: World): boolean {
  const requested = object.associate_public_ip_address;
  if (typeof requested === "boolean") return requested;
  return cloud.get("aws_subnet", subnet)?.map_public_ip_on_launch === true;
}

/**
 * Attributes of an instance after it was stopped and started: it keeps an elastic address, but its own one is replaced. An
 * instance that was stopped runs again.
 */
function restarted(before: CloudObject, world: World): Computed {
  const elastic = text(elasticAddress(before.primary_network_interface_id, world)?.public_ip);
  const own = freshPublicSide(world.cloud, world.cloud.get("aws_instance", before.id) ?? before);
  return { ...(elastic === undefined ? own : publicSide(elastic, world)), instance_state: "running" };
}

/**
 * Attributes after a refresh, with the current public address. `associate_public_ip_address` does not show what the launch
 * requested, but whether the interface has a public address at the moment: a stopped instance has none.
 *
 * @see https://github.com/hashicorp/terraform-provider-aws/blob/main/internal/service/ec2/ec2_instance.go `resourceInstanceRead`
 */
function found(object: CloudObject, world: World): Computed {
  const elastic = text(elasticAddress(object.primary_network_interface_id, world)?.public_ip);
  if (elastic !== undefined) return { ...publicSide(elastic, world), associate_public_ip_address: true };
  if (object.instance_state === "stopped") {
    return { ...publicSide("", world), associate_public_ip_address: false };
  }
  return { associate_public_ip_address: text(object.public_ip) !== undefined };
}

/** @see https://docs.aws.amazon.com/ebs/latest/userguide/modify-volume-requirements.html */
function refuseSmallerVolume(before: CloudObject, after: Fields): void {
  const [size, wanted] = [before, after].map(({ root_block_device: blocks }) => {
    const root = blocksIn(blocks)[0];
    return typeof root?.volume_size === "number" ? root.volume_size : undefined;
  });
  if (size === undefined || wanted === undefined || wanted >= size) return;
  throw new CloudError(
    "InvalidParameterValue",
    `New size cannot be smaller than existing size (${size} GiB), got ${wanted}`,
  );
}

function publicSide(address: string, { region }: World): Computed {
  return { public_ip: address, public_dns: publicDns(address, region) };
}

/** Zone of a subnet. One that the cloud does not have is in the first zone. */
export function zoneOf(subnet: string | undefined, { cloud, region }: World): string {
  return text(cloud.get("aws_subnet", subnet)?.availability_zone) ?? zoneNames(region)[0] ?? region;
}
