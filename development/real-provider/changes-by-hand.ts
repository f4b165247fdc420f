import type { Moto } from "../../simulation/aws/moto/moto";

/** A resource in a Terraform state. */
export interface StateResource {
  /** Address, such as `module.default-mesos.aws_vpc.Network`. */
  readonly address: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/** A change of something in AWS, and what Terraform must do about it. */
interface ChangeByHand {
  /** Finds the address of what is changed. */
  readonly of: RegExp;
  readonly repair: "created" | "updated in-place";
  /** The EC2 call, with its parameters. */
  readonly call: (
    attributes: StateResource["attributes"],
  ) => readonly [string, Record<string, string | undefined>];
}

/** Changes that people make in the EC2 console. */
const CHANGES_BY_HAND: Readonly<Record<string, ChangeByHand>> = {
  "a deleted rule": {
    of: /^module\.default.*\.aws_vpc_security_group_ingress_rule\..*_Ssh/,
    repair: "created",
    call: ({ security_group_id, security_group_rule_id }) => [
      "RevokeSecurityGroupIngress",
      { GroupId: security_group_id, "SecurityGroupRuleId.1": security_group_rule_id },
    ],
  },
  "a changed rule": {
    of: /^module\.everything.*\.aws_vpc_security_group_ingress_rule\..*_Ssh/,
    repair: "updated in-place",
    call: ({ security_group_id, security_group_rule_id, description }) => [
      "ModifySecurityGroupRules",
      {
        GroupId: security_group_id,
        "SecurityGroupRule.1.SecurityGroupRuleId": security_group_rule_id,
        "SecurityGroupRule.1.SecurityGroupRule.IpProtocol": "tcp",
        "SecurityGroupRule.1.SecurityGroupRule.FromPort": "22",
        "SecurityGroupRule.1.SecurityGroupRule.ToPort": "22",
        "SecurityGroupRule.1.SecurityGroupRule.CidrIpv4": "0.0.0.0/0",
        "SecurityGroupRule.1.SecurityGroupRule.Description": description,
      },
    ],
  },
  "a deleted route": {
    of: /^module\.default.*\.aws_route\..*Internet/,
    repair: "created",
    call: ({ route_table_id, destination_cidr_block }) => [
      "DeleteRoute",
      { RouteTableId: route_table_id, DestinationCidrBlock: destination_cidr_block },
    ],
  },
  "a changed tag": {
    of: /^module\.default.*\.aws_vpc\./,
    repair: "updated in-place",
    call: ({ id }) => ["CreateTags", { "ResourceId.1": id, "Tag.1.Key": "Name", "Tag.1.Value": "other" }],
  },
  "a detached address": {
    of: /^module\.default.*\.aws_eip\./,
    repair: "updated in-place",
    call: ({ association_id }) => ["DisassociateAddress", { AssociationId: association_id }],
  },
  "a terminated agent": {
    of: /^module\.default.*\.aws_instance\..*_Agent2_/,
    repair: "created",
    call: ({ id }) => ["TerminateInstances", { "InstanceId.1": id }],
  },
  "a terminated master": {
    of: /^module\.everything.*\.aws_instance\..*_Master2_/,
    repair: "created",
    call: ({ id }) => ["TerminateInstances", { "InstanceId.1": id }],
  },
};

/**
 * Makes all these changes.
 *
 * @returns the repairs that Terraform must plan: the address of each resource, and what happens with it
 */
export async function changeByHand(moto: Moto, state: readonly StateResource[]): Promise<string[]> {
  const repairs: string[] = [];
  for (const [name, { of, repair, call }] of Object.entries(CHANGES_BY_HAND)) {
    const found = state.find(({ address }) => of.test(address));
    if (found === undefined) throw new Error(`no resource for ${name}: ${of.source}`);
    const [action, parameters] = call(found.attributes);
    const given = Object.entries(parameters).filter((entry): entry is [string, string] => Boolean(entry[1]));
    await moto.ec2(action, Object.fromEntries(given));
    repairs.push(`${found.address} ${repair}`);
  }
  return repairs.sort();
}
