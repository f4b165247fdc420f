import {
  type Cidr,
  cidrContains,
  formatAddress,
  parseAddress,
  parseCidr,
} from "../../../../lib/contracts/ipv4";
import type { CloudObject } from "../cloud";
import { CloudError } from "../problem";
import type { World } from "../rules";
import type { KnownValue } from "../value";
import { text, texts } from "./checks";

/** Range assumed for a subnet that was not created here, because its real one is unknown. */
const FOREIGN_SUBNET: Cidr = { first: 0xac1f0000, size: 4096, prefix: 20 };

/** Ranges from which public addresses are taken: those reserved for documentation and benchmarks, which nobody uses. */
const PUBLIC_RANGES = ["203.0.113.0/24", "198.51.100.0/24", "198.18.0.0/15"];

/**
 * Refuses private addresses that are not available in a subnet.
 *
 * @throws CloudError for an address that is outside the subnet, reserved by AWS, or in use
 */
export function refuseAddresses(wanted: readonly string[], subnetId: string | undefined, world: World): void {
  const subnet = rangeOf(subnetId, world);
  const used = usedAddresses(subnetId, world);
  for (const address of wanted) {
    const number = parseAddress(address) ?? -1;
    if (subnet !== undefined && !cidrContains(subnet, { first: number, size: 1, prefix: 32 })) {
      throw new CloudError(
        "InvalidParameterValue",
        `Address ${address} does not fall within the subnet's address range`,
      );
    }
    if (subnet !== undefined && isReserved(subnet, number)) {
      throw new CloudError(
        "InvalidParameterValue",
        `Address ${address} is in subnet's reserved address range`,
      );
    }
    if (used.has(address)) {
      throw new CloudError("InvalidIPAddress.InUse", `The specified address ${address} is already in use.`);
    }
  }
}

/**
 * The first free private address of a subnet.
 *
 * @throws CloudError when none is left
 */
export function freeAddress(subnetId: string | undefined, world: World): string {
  const subnet = rangeOf(subnetId, world) ?? FOREIGN_SUBNET;
  const used = usedAddresses(subnetId, world);
  for (let number = subnet.first; number < subnet.first + subnet.size; number++) {
    if (!isReserved(subnet, number) && !used.has(formatAddress(number))) return formatAddress(number);
  }
  throw new CloudError(
    "InsufficientFreeAddressesInSubnet",
    `There are not enough free addresses in subnet '${subnetId ?? ""}' to satisfy the requested number of instances.`,
  );
}

export function freePublicAddress({ cloud }: Pick<World, "cloud">): string {
  const used = new Set<KnownValue>(cloud.objects().flatMap(({ public_ip }) => public_ip ?? []));
  for (const range of PUBLIC_RANGES.map((written) => parseCidr(written) as Cidr)) {
    for (let number = range.first + 1; number < range.first + range.size - 1; number++) {
      if (!used.has(formatAddress(number))) return formatAddress(number);
    }
  }
  throw new CloudError("AddressLimitExceeded", "The maximum number of addresses has been reached.");
}

/** The elastic address associated with a network interface, if there is one. */
export function elasticAddress(
  interfaceId: KnownValue | undefined,
  { cloud }: World,
): CloudObject | undefined {
  const id = text(interfaceId);
  return id === undefined ? undefined : cloud.objects("aws_eip").find((eip) => eip.network_interface === id);
}

/** The VPC a subnet belongs to. */
export function vpcOf(subnetId: KnownValue | undefined, { cloud }: World): string | undefined {
  return text(cloud.get("aws_subnet", subnetId)?.vpc_id);
}

function rangeOf(subnetId: string | undefined, { cloud }: World): Cidr | undefined {
  return parseCidr(text(cloud.get("aws_subnet", subnetId)?.cidr_block) ?? "");
}

function usedAddresses(subnetId: string | undefined, world: World): Set<string> {
  const { cloud } = world;
  const known = rangeOf(subnetId, world);
  // subnets that were not created here share a range
  const here = ({ subnet_id: other }: CloudObject) =>
    known === undefined ? rangeOf(text(other), world) === undefined : other === subnetId;
  const interfaces = cloud.objects("aws_network_interface").filter(here);
  const others = [...cloud.objects("aws_instance"), ...cloud.objects("aws_nat_gateway")].filter(here);
  return new Set([
    ...interfaces.flatMap((one) => texts(one.private_ips)),
    ...others.flatMap((one) => text(one.private_ip) ?? []),
  ]);
}

/**
 * Whether AWS reserves an address of a subnet for itself: the first four and the last.
 *
 * @see https://docs.aws.amazon.com/vpc/latest/userguide/subnet-sizing.html
 */
export function isReserved(subnet: Cidr, address: number): boolean {
  return address < subnet.first + 4 || address === subnet.first + subnet.size - 1;
}
