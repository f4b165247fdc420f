import { type Block, blocksOf } from "../contracts/blocks";
import { ITEMS } from "./prices";

/** Amount of something that AWS charges for, by its name in the price table. Volumes are in GB. */
type Use = readonly [item: string, amount: number];

/**
 * Finds what AWS charges for one resource, from its configuration or its values in a plan.
 *
 * @param template the launch template of a group that AWS scales
 */
export function usesOf(type: string, block: Block, template?: Block): readonly Use[] {
  switch (type) {
    case "aws_instance":
      return machine(block);
    case "aws_autoscaling_group":
      return scalingGroup(block, template);
    case "aws_ebs_volume":
      return [volume(block.type, block.size)];
    case "aws_eip":
      return [[ITEMS.address, 1]];
    case "aws_lb":
      return loadBalancer(block);
    case "aws_nat_gateway":
      return [[ITEMS.natGateway, 1]];
    default:
      return [];
  }
}

/** Logical id of the launch template to which the configuration of a group refers; empty if there is none. */
export function launchTemplateId(group: Block): string {
  return /aws_launch_template\.([\w-]+)/.exec(String(blocksOf(group.launch_template)[0]?.id))?.[1] ?? "";
}

function machine(block: Block): Use[] {
  const root = blocksOf(block.root_block_device)[0] ?? {};
  return [
    [String(block.instance_type), 1],
    ...[root, ...blocksOf(block.ebs_block_device)].map((one) => volume(one.volume_type, one.volume_size)),
    ...address(block),
  ];
}

function scalingGroup(group: Block, template: Block | undefined): Use[] {
  const size = group.max_size;
  if (template === undefined || typeof size !== "number") return [["Auto Scaling group", 1]];
  const volumes = blocksOf(template.block_device_mappings).flatMap(({ ebs }) => blocksOf(ebs));
  const uses: Use[] = [
    [String(template.instance_type), 1],
    ...volumes.map((one) => volume(one.volume_type, one.volume_size)),
    ...blocksOf(template.network_interfaces).flatMap(address),
  ];
  return uses.map(([item, amount]) => [item, amount * size]);
}

function loadBalancer({ load_balancer_type: type = "application", internal, subnets }: Block): Use[] {
  const zones = Array.isArray(subnets) && internal !== true ? subnets.length : 0;
  return [[`${String(type)} load balancer`, 1], ...(zones > 0 ? [[ITEMS.address, zones] as const] : [])];
}

function volume(type: unknown, size: unknown): Use {
  return typeof size === "number" && typeof type === "string"
    ? [`${type} volume`, size]
    : ["volume without a given type and size", 1];
}

function address({ associate_public_ip_address: isPublic }: Block): Use[] {
  return String(isPublic) === "true" ? [[ITEMS.address, 1]] : [];
}
