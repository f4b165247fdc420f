import type { CloudHooks } from "../hooks";
import type { CloudObject } from "../cloud";
import { CloudError } from "../problem";
import type { Rules, World } from "../rules";
import {
  blocksIn,
  type Fields,
  isAbsent,
  isFields,
  isList,
  type KnownValue,
  sameValue,
  UNKNOWN,
  type Value,
} from "../value";
import { text, texts } from "./checks";
import { INSTANCE } from "./instance";
import { arn, identity, newName } from "./naming";

/** Tag that AWS gives to each machine of a group. */
const GROUP_TAG = "aws:autoscaling:groupName";

/** Tag with the version of the template that a machine was made from. */
const TEMPLATE_TAG = "aws:ec2launchtemplate:version";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/launch_template */
export const LAUNCH_TEMPLATE: Rules = {
  create: (object, world) => ({
    ...identity("lt", "launch-template", world),
    name: text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-"),
    default_version: 1,
    latest_version: 1,
  }),
  // every change is a new version
  plan: ({ prior, planned }) => {
    const isSame =
      prior === null || sameValue(prior, { ...planned, latest_version: prior.latest_version ?? null });
    if (!isSame) planned.latest_version = UNKNOWN;
    return [];
  },
  update: (before) => ({ latest_version: Number(before.latest_version) + 1 }),
};

/**
 * A group starts its machines as soon as it exists, and ends them with itself. Those of an older template stay, unless the group has
 * `instance_refresh`.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/autoscaling_group
 */
export const AUTO_SCALING_GROUP: Rules = {
  create: (object, world) => {
    const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
    if (world.cloud.get("aws_autoscaling_group", name) !== undefined) {
      throw new CloudError("AlreadyExists", `AutoScalingGroup by this name already exists - ${name}`);
    }
    refuseSizes(object);
    const resource = `autoScalingGroup:1:autoScalingGroupName/${name}`;
    return {
      id: name,
      name,
      arn: arn("autoscaling", world, resource),
      desired_capacity: Number(object.min_size),
    };
  },
  plan: ({ prior, config, planned }) => {
    // a hook that exists loses a result that is no longer written
    if (isList(config.initial_lifecycle_hook)) {
      planned.initial_lifecycle_hook = blocksIn(config.initial_lifecycle_hook).map((hook) => ({
        ...hook,
        default_result: hook.default_result ?? "",
      }));
    }
    // another least or greatest size moves the present one with it
    const present = Number(prior?.desired_capacity);
    const fits = present >= Number(planned.min_size) && present <= Number(planned.max_size);
    const isResized = ["min_size", "max_size"].some((size) => !sameValue(prior?.[size], planned[size]));
    if (prior !== null && isResized && !fits && isAbsent(config.desired_capacity))
      planned.desired_capacity = UNKNOWN;
    return [];
  },
  update: (before, after) => {
    refuseSizes(after);
    const desired = Number(before.desired_capacity);
    return { desired_capacity: Math.min(Number(after.max_size), Math.max(Number(after.min_size), desired)) };
  },
  follow: async (group, world, hooks, gone) => {
    const name = text((group ?? gone)?.name) ?? "";
    const wanted = group === undefined ? 0 : Number(group.desired_capacity);
    const template = group && templateOf(group, world);
    const isCurrent = ({ tags }: CloudObject) =>
      (tags as Fields)[TEMPLATE_TAG] === String(template?.latest_version);
    const there = world.cloud.objects("aws_instance").filter((one) => groupOf(one) === name);
    const older = there.filter((one) => !isCurrent(one));
    const isRefreshed = blocksIn(group?.instance_refresh).length > 0;
    const retained = [...there.filter(isCurrent), ...(isRefreshed ? [] : older)].slice(0, wanted);
    for (let index = retained.length; template !== undefined && index < wanted; index++) {
      await launch(group as CloudObject, template, index, world, hooks);
    }
    for (const machine of there.filter((one) => !retained.includes(one))) {
      await hooks.deleted?.("aws_instance", machine);
      world.cloud.remove("aws_instance", machine.id);
    }
  },
};

/** Name of the group to which a machine belongs. */
export function groupOf({ tags }: CloudObject): string | undefined {
  return isFields(tags) ? text(tags[GROUP_TAG]) : undefined;
}

function refuseSizes({ min_size: least, max_size: most }: Fields): void {
  if (Number(least) <= Number(most)) return;
  throw new CloudError("ValidationError", "Max bound must be greater than or equal to min bound");
}

function templateOf(group: CloudObject, { cloud }: World): CloudObject | undefined {
  return cloud.get("aws_launch_template", first(group.launch_template)?.id as KnownValue);
}

async function launch(
  group: CloudObject,
  template: CloudObject,
  index: number,
  world: World,
  hooks: CloudHooks,
): Promise<void> {
  const subnets = texts(group.vpc_zone_identifier);
  const network = first(template.network_interfaces);
  const own = blocksIn(template.tag_specifications).find(
    ({ resource_type: type }) => type === "instance",
  )?.tags;
  const tags: Fields = {
    ...(isFields(own) ? own : {}),
    [GROUP_TAG]: text(group.name) ?? "",
    [TEMPLATE_TAG]: String(template.latest_version),
  };
  const planned: Fields = {
    region: world.region,
    ami: template.image_id ?? null,
    instance_type: template.instance_type ?? null,
    iam_instance_profile: first(template.iam_instance_profile)?.name ?? null,
    subnet_id: subnets[index % subnets.length] ?? null,
    vpc_security_group_ids: network?.security_groups ?? null,
    associate_public_ip_address: network?.associate_public_ip_address === "true",
    user_data_base64: template.user_data ?? null,
    tags,
    tags_all: tags,
  };
  const computed = INSTANCE.create?.(planned, world) ?? {};
  const machine = { ...planned, ...computed } as CloudObject;
  world.cloud.put("aws_instance", machine);
  const offered = await hooks.created?.("aws_instance", machine, {});
  world.cloud.put("aws_instance", { ...machine, ...offered } as CloudObject);
}

function first(value: Value | undefined): Fields | undefined {
  return blocksIn(value)[0];
}
