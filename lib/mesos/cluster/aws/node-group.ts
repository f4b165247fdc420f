import type { ITerraformDependable } from "cdktf";
import type { Construct } from "constructs";
import type { INetwork } from "../../../network/i-network";
import { validateWholeNumber } from "../../../private/whole-number";

/** Settings that all machines of a role share. */
export interface NodeGroupProps {
  readonly owner: string;
  readonly network: INetwork;
  /** Whether the machines are in public subnets and have public addresses. */
  readonly publicAddresses: boolean;
  readonly securityGroupId: string;
  readonly imageId: string;
  readonly instanceType: string;
  readonly keyName: string;
  readonly volumeGiB: number;
  /** Size of the root disk if the program sets one, instead of `volumeGiB`. */
  readonly rootDiskGiB?: number;
  readonly volumeKeyArn?: string;
  readonly dependsOn: ITerraformDependable[];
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
 * Checks the size of a root disk. Not every image can boot from one above 2 TiB.
 *
 * @throws ValidationError naming the property, the range and the value
 */
export function validateRootDisk(scope: Construct, property: string, sizeGiB: number | undefined): void {
  if (sizeGiB !== undefined) validateWholeNumber(scope, property, sizeGiB, [20, 2048]);
}
