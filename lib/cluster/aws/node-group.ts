import { Construct } from "constructs";
import { childOf } from "../../private/shared-children";
import type { INetwork } from "../../network/i-network";
import { Network } from "../../network/network";
import { validateWholeNumber } from "../../private/value-checks";
import { type MachineProps } from "../../machine/machine";

/** Settings that all machines of a role share. */
export interface NodeGroupProps extends Omit<
  MachineProps,
  "part" | "instanceProfile" | "attachment" | `userData${string}`
> {
  readonly network: INetwork;
  /** Whether the machines are in public subnets and have public addresses. */
  readonly publicAddresses: boolean;
  /** Whether machines with a router get an IPv6 address. */
  readonly hasIpv6?: boolean;
  readonly securityGroupId: string;

  /**
   * Makes the error that stops a plan if the live machines have another type than `instanceType`.
   *
   * It takes the Terraform address of the first machine.
   *
   * @default - the machines are stopped and resized
   */
  readonly typeRefusal?: (address: string) => string;
}

/** Subnets of a network in which agents are. */
export function agentSubnets({
  network,
  publicAddresses,
}: Pick<NodeGroupProps, "network" | "publicAddresses">): string[] {
  return publicAddresses ? network.publicSubnetIds : network.privateSubnetIds;
}

/**
 * The number of IPv6 addresses for a machine in a public subnet of a network that we create. Without an explicit 0, the provider would leave
 * a machine its address when IPv6 is turned off, and its connections would hang.
 */
export function ipv6Count(
  { network, publicAddresses, hasIpv6 }: NodeGroupProps,
  hasRouter = true,
): number | undefined {
  return network instanceof Network && publicAddresses && hasRouter ? Number(hasIpv6 === true) : undefined;
}

/** Checks the size of a root disk. Not every image can boot from one above 2 TiB. */
export function validateRootDisk(scope: Construct, property: string, sizeGiB: number | undefined): void {
  if (sizeGiB !== undefined) validateWholeNumber(scope, property, sizeGiB, [20, 2048]);
}

/**
 * Ids that children of a cluster got when groups could already have them as names. Give a further child an id with a hyphen, which no
 * group can have.
 */
const SHARED_IDS = ["Volumes", "Routers", "Outbound", "KeyLayout", "KeyText"];

/**
 * The scope of a group's construct. If the cluster needs its id, that is a child `Default`, which cdktf leaves out of the ids of
 * resources.
 */
export function groupScope(cluster: Construct, groupName: string): Construct {
  if (!SHARED_IDS.includes(groupName)) return cluster;
  return childOf(cluster, "Default", (id) => new Construct(cluster, id));
}

/** The names that a new group cannot have: those of other groups, and of children of the cluster that do not share their id. */
export function takenGroupNames(cluster: Construct): string[] {
  const idsIn = (scope?: Construct) => scope?.node.children.map(({ node }) => node.id) ?? [];
  return [
    ...idsIn(cluster).filter((id) => !SHARED_IDS.includes(id)),
    ...idsIn(cluster.node.tryFindChild("Default")).filter((id) => SHARED_IDS.includes(id)),
  ];
}
