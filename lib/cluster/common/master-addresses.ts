import { addressAt, type Cidr, parseNetwork } from "../../contracts/ipv4";

/** Index of the first free address in a subnet: AWS reserves the four before it. */
const FIRST_HOST = 4;

/** Subnet and address of a master. */
export interface MasterPlace {
  /** Index of the subnet, which is also the index of its zone. */
  readonly subnet: number;
  readonly address: string;
}

/**
 * Subnets and addresses of the masters. They are spread evenly over the subnets, so that each zone has as few as
 * possible. In a subnet they take the addresses from the fifth on.
 */
export function masterPlaces(subnetCidrs: string[], masters: number): MasterPlace[] {
  return Array.from({ length: masters }, (_, index) => {
    const subnet = index % subnetCidrs.length;
    const cidr = parseNetwork(subnetCidrs[subnet] as string) as Cidr;
    return { subnet, address: addressAt(cidr, FIRST_HOST + Math.floor(index / subnetCidrs.length)) };
  });
}

/** Subnets and addresses of masters with given addresses, which go to the zones round-robin. */
export function givenPlaces(addresses: string[], zones: number): MasterPlace[] {
  return addresses.map((address, index) => ({ subnet: index % zones, address }));
}

/** Number of masters that form a quorum: more than half. */
export function quorum(masters: number): number {
  return Math.floor(masters / 2) + 1;
}

/** URL of the ZooKeeper ensemble, as masters, agents and `mesos-execute --master` take it. */
export function zooKeeperUrl(addresses: string[], port: number): string {
  return `zk://${addresses.map((address) => `${address}:${port}`).join(",")}/mesos`;
}
