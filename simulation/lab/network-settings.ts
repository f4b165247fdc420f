import { macOf } from "../rehearsal/task-network/agent-program";
import { formatAddress, parseAddress, parseCidr } from "../../lib/contracts/ipv4";

/** Network settings of a machine in its VPC. */
export interface PrivatePlace {
  readonly address: string;
  /** Length of its subnet's network part, in bits. */
  readonly prefix: number;
  /** The router of its subnet: the first address after the network's own, as in AWS. */
  readonly gateway: string;
  /** MAC address of its interface, the same at each boot. */
  readonly mac: string;
}

/**
 * Network settings of a machine, from its address and subnet.
 *
 * @param address its private address
 * @param subnet the range of its subnet
 * @param gateway its router, if that is not where AWS has it
 * @throws Error when one of them is invalid
 * @see https://docs.aws.amazon.com/vpc/latest/userguide/subnet-sizing.html
 */
export function privatePlace(address: unknown, subnet: unknown, gateway?: unknown): PrivatePlace {
  const number = parseAddress(String(address));
  const cidr = parseCidr(String(subnet));
  if (number === undefined || cidr === undefined) {
    throw new Error(
      `lab: a machine must have an address in a subnet of this stack, got ${JSON.stringify({ address, subnet })}`,
    );
  }

  return {
    address: formatAddress(number),
    prefix: cidr.prefix,
    gateway: typeof gateway === "string" ? gateway : formatAddress(cidr.first + 1),
    // 02 marks a locally administered address
    mac: macOf(formatAddress(number)),
  };
}
