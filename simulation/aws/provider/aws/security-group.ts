import { CloudError } from "../problem";
import type { Rules, World } from "../rules";
import type { Fields } from "../value";
import { refuseWhileUsed, text } from "./checks";
import { ACCOUNT, arn, identity, newId, newName } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/security_group */
export const SECURITY_GROUP: Rules = {
  create: (object, world) => {
    const name = text(object.name) ?? newName(text(object.name_prefix) ?? "terraform-");
    refuseText("group description", text(object.description));
    refuseText("group name", name);
    refuseName(name, object, world);
    return { ...identity("sg", "security-group", world), name };
  },
  remove: refuseWhileUsed(
    [
      ["aws_instance", "vpc_security_group_ids"],
      ["aws_lb", "security_groups"],
      ["aws_network_interface", "security_groups"],
      ["aws_vpc_security_group_ingress_rule", "referenced_security_group_id"],
      ["aws_vpc_security_group_egress_rule", "referenced_security_group_id"],
    ],
    (id) => `resource ${id} has a dependent object`,
  ),
};

/**
 * The default group of every VPC. Terraform adopts it, removes its rules, and leaves it in place on destroy.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/default_security_group
 */
export const DEFAULT_SECURITY_GROUP: Rules = {
  create: (object, world) => {
    const vpc = world.cloud.get("aws_vpc", text(object.vpc_id));
    const id = text(vpc?.default_security_group_id) ?? newId("sg");
    return {
      id,
      arn: arn("ec2", world, `security-group/${id}`),
      owner_id: ACCOUNT,
      name: "default",
      description: "default VPC security group",
      vpc_id: vpc?.id ?? "",
    };
  },
};

/**
 * Refuses text that EC2 does not accept in names and descriptions of groups and rules.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateSecurityGroup.html
 */
export function refuseText(what: string, value: string | undefined): void {
  if (value === undefined || /^[a-zA-Z0-9. _:/()#,@[\]+=&;{}!$*-]{0,255}$/.test(value)) return;
  throw new CloudError(
    "InvalidParameterValue",
    `Invalid security ${what} ${JSON.stringify(value)}: up to 255 characters of a-zA-Z0-9. _-:/()#,@[]+=&;{}!$* are allowed`,
  );
}

/** Refuses groups that belong to another VPC than the one in which they are used. */
export function refuseForeignGroups(
  groups: readonly string[],
  vpc: string | undefined,
  { cloud }: World,
): void {
  const foreign = groups
    .map((group) => cloud.get("aws_security_group", group))
    .find((group) => group !== undefined && vpc !== undefined && group.vpc_id !== vpc);
  if (foreign === undefined) return;
  throw new CloudError(
    "InvalidParameter",
    `Security group ${foreign.id} and subnet belong to different networks.`,
  );
}

function refuseName(name: string, object: Fields, { cloud }: World): void {
  const taken = cloud
    .objects("aws_security_group")
    .some((group) => group.name === name && group.vpc_id === object.vpc_id);
  if (!taken) return;
  const message = `The security group '${name}' already exists for VPC '${text(object.vpc_id) ?? ""}'`;
  throw new CloudError("InvalidGroup.Duplicate", message);
}
