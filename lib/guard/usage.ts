import { type Block, type Configuration, type Needs, resourcesOf } from "./configuration";
import { launchTemplateId, usesOf } from "./uses";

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
    ...[
      "launch_template",
      "max_size",
      "type",
      "size",
      "load_balancer_type",
      "internal",
      "subnets",
      "provider",
    ],
  ],
};

/**
 * Finds what AWS charges for by the hour in a configuration. Groups that AWS scales count with their greatest size.
 *
 * @param counts chooses the resources; by default all
 */
export function usageOf(
  configuration: Configuration,
  counts: (block: Block) => boolean = () => true,
): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  const resources = resourcesOf(configuration);
  const templates = resources.filter(({ type }) => type === "aws_launch_template");
  for (const { type, block } of resources) {
    if (!counts(block)) continue;
    const instances = instancesOf(block);
    const template = templates.find(({ id }) => id === launchTemplateId(block))?.block;
    for (const [item, amount] of usesOf(type, block, template)) {
      const name = instances === undefined ? `${item} in a number that only Terraform knows` : item;
      sums.set(name, (sums.get(name) ?? 0) + amount * (instances ?? 1));
    }
  }
  // Instance types first: their names have no spaces.
  return new Map([...sums].sort(([a], [b]) => Number(a.includes(" ")) - Number(b.includes(" "))));
}

/** Number of instances of a resource; undefined if only Terraform knows it. */
function instancesOf({ count = 1, for_each: each }: Block): number | undefined {
  return typeof count === "number" && each === undefined ? count : undefined;
}
