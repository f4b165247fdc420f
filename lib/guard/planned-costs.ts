/** The command `cdktf-mesos` loads this file, so it must not import cdktf, which takes long to load. */
import { type Block, blocksOf } from "../contracts/blocks";
import { type Costs, costsIn } from "./costs";
import { launchTemplateId, usesOf } from "./uses";

/** A resource as it is before a plan, or after it. */
export interface PlannedResource {
  readonly address: string;
  readonly type: string;
  readonly region: string;
  /** Its values, without those that are known only after the deploy. */
  readonly values: Block;
  /** Its configuration, if the stack still has one. */
  readonly block?: Block;
}

/** Computes the costs of resources, by region. It counts the same as `CostReport`. */
export function plannedCosts(resources: readonly PlannedResource[]): Costs[] {
  const ofType = (type: string) => resources.filter((one) => one.type === type);
  const templates = ofType("aws_launch_template");
  const counted = new Set([
    ...ofType("aws_eip").flatMap(({ values }) => values.public_ip ?? []),
    ...ofType("aws_ebs_volume").flatMap(({ values }) => values.id ?? []),
  ]);
  const regions = new Map<string, Map<string, number>>();
  for (const resource of resources) {
    const usage = regions.get(resource.region) ?? new Map<string, number>();
    regions.set(resource.region, usage);
    const uses = usesOf(resource.type, own(resource, counted), templateOf(resource, templates));
    for (const [item, amount] of uses) usage.set(item, (usage.get(item) ?? 0) + amount);
  }
  return [...regions].map(([region, usage]) => costsIn(region, usage));
}

/**
 * The values by which a resource is charged. A live machine also lists the address and the disks that other resources have attached to it.
 *
 * @param counted these addresses, and the ids of these disks
 */
function own({ values, block }: PlannedResource, counted: ReadonlySet<unknown>): Block {
  return {
    ...values,
    instance_type: values.instance_type ?? "machine of a type that only Terraform knows",
    // only their number matters
    subnets: values.subnets ?? block?.subnets,
    ebs_block_device: blocksOf(values.ebs_block_device).filter(({ volume_id }) => !counted.has(volume_id)),
    associate_public_ip_address: !counted.has(values.public_ip) && values.associate_public_ip_address,
  };
}

/** The launch template of a group. A new one has no id yet, so the configuration must name it. */
function templateOf(
  { values, block = {} }: PlannedResource,
  templates: readonly PlannedResource[],
): Block | undefined {
  const id = blocksOf(values.launch_template)[0]?.id;
  const address = `aws_launch_template.${launchTemplateId(block)}`;
  return templates.find((one) => (id === undefined ? one.address === address : one.values.id === id))?.values;
}
