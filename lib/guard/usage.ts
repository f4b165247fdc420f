import { type Block, blocksOf, type Configuration, type Needs, resourcesOf } from "./configuration";
import { ITEMS } from "./prices";

/** Amount of something that AWS charges for, by its name in the price table. Volumes are in GB. */
type Use = readonly [item: string, amount: number];

/** Resources whose cost is known here, and the arguments that it depends on. */
export const CHARGED: Needs = {
  types: [
    "aws_instance",
    "aws_launch_template",
    "aws_autoscaling_group",
    "aws_ebs_volume",
    "aws_eip",
    "aws_lb",
    "aws_nat_gateway",
  ],
  args: [
    ...["count", "for_each", "instance_type", "root_block_device", "ebs_block_device"],
    ...["associate_public_ip_address", "block_device_mappings", "network_interfaces"],
    ...["launch_template", "max_size", "type", "size", "load_balancer_type", "internal", "subnets"],
  ],
};

/** Finds what AWS charges for by the hour in a configuration. Groups that AWS scales count with their greatest size. */
export function usageOf(configuration: Configuration): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { type, block } of resourcesOf(configuration)) {
    const instances = instancesOf(block);
    for (const [item, amount] of usesOf(type, block, configuration)) {
      const name = instances === undefined ? `${item} in a number that only Terraform knows` : item;
      sums.set(name, (sums.get(name) ?? 0) + amount * (instances ?? 1));
    }
  }
  // Instance types first: their names have no spaces.
  return new Map([...sums].sort(([a], [b]) => Number(a.includes(" ")) - Number(b.includes(" "))));
}

function usesOf(type: string, block: Block, configuration: Configuration): readonly Use[] {
  switch (type) {
    case "aws_instance":
      return machine(block);
    case "aws_autoscaling_group":
      return scalingGroup(block, configuration);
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

/** Number of instances of a resource; undefined if only Terraform knows it. */
function instancesOf({ count = 1, for_each: each }: Block): number | undefined {
  return typeof count === "number" && each === undefined ? count : undefined;
}

function machine(block: Block): Use[] {
  const root = blocksOf(block.root_block_device)[0] ?? {};
  return [
    [String(block.instance_type), 1],
    ...[root, ...blocksOf(block.ebs_block_device)].map((one) => volume(one.volume_type, one.volume_size)),
    ...address(block),
  ];
}

function scalingGroup(group: Block, { resource = {} }: Configuration): Use[] {
  const id = /aws_launch_template\.([\w-]+)/.exec(String(blocksOf(group.launch_template)[0]?.id))?.[1] ?? "";
  const template = resource.aws_launch_template?.[id];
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
