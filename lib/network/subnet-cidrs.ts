import { Cidr, formatCidr, subnetAt } from "../contracts/ipv4";

/** CIDR ranges of the parts of a network. */
export interface SubnetCidrs {
  /** Reserved for small subnets with fixed addresses, which `INetwork.allocateSubnetCidrs` allocates. */
  readonly reserved: string;
  /** Ranges of the public subnets, one per zone. */
  readonly publicCidrs: string[];
  /** Ranges of the private subnets, one per zone. */
  readonly privateCidrs: string[];
}

/** Maximum number of zones of a network: public subnets take blocks 1–6 of 16, private ones 9–14. */
export const MAX_ZONES = 6;

/** Prefix length of a subnet with fixed addresses: a /28, the smallest subnet AWS allows. */
export const FIXED_SUBNET_PREFIX = 28;

const BLOCK_BITS = 4;

/**
 * Cuts a range into 16 equal blocks: 0 for subnets with fixed addresses, 1–6 public, 9–14 private.
 *
 * The blocks of a zone do not depend on the number of zones, so adding a zone moves no subnet.
 */
export function subnetCidrs(cidr: Cidr, zones: number): SubnetCidrs {
  const block = (index: number) => formatCidr(subnetAt(cidr, cidr.prefix + BLOCK_BITS, index));
  const blocks = (first: number) => Array.from({ length: zones }, (_, zone) => block(first + zone));
  return { reserved: block(0), publicCidrs: blocks(1), privateCidrs: blocks(9) };
}

/** Longest prefix of a range whose reserved block has space for one subnet with fixed addresses per zone. */
export function longestPrefix(zones: number): number {
  return FIXED_SUBNET_PREFIX - BLOCK_BITS - Math.ceil(Math.log2(zones));
}
