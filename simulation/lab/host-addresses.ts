import {
  type Cidr,
  cidrContains,
  cidrOf,
  formatAddress,
  formatCidr,
  parseAddress,
  parseCidr,
} from "../../lib/contracts/ipv4";
import type { OwnHost } from "../aws/account/own-hosts";

/** Addresses that no machine can have in a lab: loopback, multicast, and those of the lab's own services. */
const RESERVED = ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "198.18.0.0/15", "224.0.0.0/3"].map(
  (range) => parseCidr(range) as Cidr,
);

/** Network of the hosts that cannot have the address they declare, or declare a name. */
const SPARE = parseCidr("198.19.0.0/16") as Cidr;

/** Address and network of a machine in the place of a host. */
export interface HostAddress {
  readonly address: string;
  readonly cidr: string;
  readonly gateway: string;
}

/** Gives machines the addresses of the hosts whose places they take, so that their settings need no change. */
export class HostAddresses {
  private readonly taken = new Set<string>();
  /** By the ranges of their networks. */
  private readonly gateways = new Map<string, string>();

  /**
   * Chooses addresses for new hosts. An agent gets a spare one if it cannot have its own, as it only has to reach the masters.
   *
   * @param hosts masters first
   * @throws Error with the fix, when a master cannot have its address
   */
  public choose(hosts: readonly OwnHost[]): HostAddress[] {
    for (const host of hosts) this.requireFree(host);
    const addresses = hosts.map(({ host, masterAddress: own = host }) =>
      this.take(this.isFree(own) ? own : this.firstFree(SPARE, 2)),
    );
    return addresses.map((address) => {
      const network = networkOf(parseAddress(address) as number);
      const cidr = formatCidr(network);
      const gateway = this.gateways.get(cidr) ?? this.take(this.firstFree(network, 1));
      this.gateways.set(cidr, gateway);
      return { address, cidr, gateway };
    });
  }

  private requireFree({ name, masterAddress: own }: OwnHost): void {
    if (own === undefined || this.isFree(own)) return;
    if (parseAddress(own) === undefined && own !== "localhost") return;
    const fix = this.taken.has(own)
      ? "another machine or a router of this lab has it, so start the lab again"
      : "set it to the address at which the other hosts reach that master";
    throw new Error(
      `lab: 'address' of the master ${name} must be one that a machine of the lab can have, got ${JSON.stringify(own)}; ${fix}`,
    );
  }

  private isFree(address: string): boolean {
    const own = parseCidr(`${address}/32`);
    return own !== undefined && !this.taken.has(address) && !RESERVED.some((one) => cidrContains(one, own));
  }

  private firstFree({ first }: Cidr, offset: number): string {
    while (this.taken.has(formatAddress(first + offset))) offset++;
    return formatAddress(first + offset);
  }

  private take(address: string): string {
    this.taken.add(address);
    return address;
  }
}

/** The /24 around an address, or a larger network if the address would be its first or last one. */
function networkOf(address: number, prefix = 24): Cidr {
  const network = cidrOf(address, prefix);
  const isEdge = [network.first, network.first + network.size - 1].includes(address);
  return isEdge ? networkOf(address, prefix - 1) : network;
}
