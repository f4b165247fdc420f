/** IPv6 of VPCs and their machines. The provider changes all of it in place, but AWS wants it in the right order. */
import { randomBytes } from "node:crypto";
import { bitsOf, contains, networkText } from "../../../../lib/contracts/networks";
import { CloudError } from "../problem";
import type { Change, World } from "../rules";
import { type Computed, type Fields, UNKNOWN } from "../value";
import { text, texts } from "./checks";
import { newId } from "./naming";

const isAssigned = (vpc: Fields): boolean => vpc.assign_generated_ipv6_cidr_block === true;

/** @see https://github.com/hashicorp/terraform-provider-aws/blob/v6.37.0/internal/service/ec2/vpc_.go `resourceVPCCustomizeDiff` */
export function planVpcRange({ prior, planned }: Change): string[] {
  if (prior !== null && isAssigned(prior) !== isAssigned(planned))
    planned.ipv6_cidr_block = planned.ipv6_association_id = UNKNOWN;
  return [];
}

/**
 * A new range for a VPC that asks for one, from those for documentation.
 *
 * @throws CloudError if it gives up a range that its subnets use
 */
export function vpcRange(vpc: Fields, { cloud }: World): Computed {
  if (isAssigned(vpc)) {
    const range = `2001:db8:${(randomBytes(2).readUInt16BE() | 0x1000).toString(16)}::/56`;
    return { ipv6_cidr_block: range, ipv6_association_id: newId("vpc-cidr-assoc") };
  }
  const subnets = cloud.objects("aws_subnet").filter(({ vpc_id }) => vpc_id === vpc.id);
  if (!subnets.some((subnet) => text(subnet.ipv6_cidr_block))) return {};
  throw new CloudError("InvalidCidrBlock.InUse", "The vpc has a subnet in its IPv6 CIDR block");
}

/** @throws CloudError for an IPv6 range that is not in that of the VPC, or that another subnet has */
export function refuseSubnetRange(subnet: Fields, { cloud }: World): void {
  const own = text(subnet.ipv6_cidr_block);
  if (own === undefined) return;
  if (!contains(text(cloud.get("aws_vpc", text(subnet.vpc_id))?.ipv6_cidr_block) ?? "", own))
    throw new CloudError("InvalidSubnet.Range", `The CIDR '${own}' is not inside that of its VPC.`);
  if (cloud.objects("aws_subnet").some((one) => one.id !== subnet.id && one.ipv6_cidr_block === own))
    throw new CloudError("InvalidSubnet.Conflict", `The CIDR '${own}' conflicts with another subnet`);
}

/**
 * Addresses for an instance or an interface, as many as it asks for.
 *
 * @throws CloudError if its subnet has no IPv6 range
 */
export function ipv6Addresses(object: Fields, { cloud }: World): Computed {
  const count = typeof object.ipv6_address_count === "number" ? object.ipv6_address_count : 0;
  const subnet = cloud.get("aws_subnet", text(object.subnet_id));
  const prefix = bitsOf(text(subnet?.ipv6_cidr_block) ?? "");
  if (count > 0 && prefix === undefined)
    throw new CloudError("InvalidParameterValue", "The subnet has no IPv6 CIDR block associated");
  const bits = () => randomBytes(8).readBigUInt64BE().toString(2).padStart(64, "0");
  const address = () => networkText(`${prefix}${bits()}`);
  return { ipv6_addresses: Array.from({ length: count }, address) };
}

/** Another number of addresses gives an instance or an interface others, and replaces neither. */
export function planIpv6Addresses({ prior, planned }: Change): void {
  if (prior !== null && (prior.ipv6_address_count ?? 0) !== (planned.ipv6_address_count ?? 0))
    planned.ipv6_addresses = UNKNOWN;
}

/** @throws CloudError if a load balancer with IPv6 has a subnet without it */
export function refuseDualStack(balancer: Fields, { cloud }: World): void {
  if (balancer.ip_address_type !== "dualstack") return;
  const lacking = texts(balancer.subnets).find((id) => cloud.get("aws_subnet", id)?.ipv6_cidr_block === "");
  if (lacking !== undefined)
    throw new CloudError("InvalidSubnet", `The subnet ${lacking} has no IPv6 CIDR block associated`);
}
