import { ITerraformDependable } from "cdktf";
import { IConstruct } from "constructs";

/** A VPC and its subnets, either created by `Network` or existing already. */
export interface INetwork extends IConstruct {
  /** Id of the VPC. */
  readonly vpcId: string;
  /** CIDR range of the VPC; always a literal, because addresses are computed from it at synth. */
  readonly vpcCidr: string;
  /**
   * Further CIDR ranges of the VPC; literals too.
   *
   * @default - none
   */
  readonly secondaryCidrs?: string[];
  /** Names of the availability zones. The names may be tokens, but their number is known at synth. */
  readonly availabilityZones: string[];
  /** Ids of the public subnets, one per zone; empty if there are none. */
  readonly publicSubnetIds: string[];
  /** Ids of the private subnets, one per zone; empty if there are none. */
  readonly privateSubnetIds: string[];
  /** Ids of the route tables of the public subnets, one per zone. Several zones may share a table. */
  readonly publicRouteTableIds: string[];
  /** Ids of the route tables of the private subnets, one per zone. */
  readonly privateRouteTableIds: string[];
  /**
   * Resources that connect the subnets to the internet.
   *
   * Let machines that need the internet depend on them: then they are created before the machines, and destroyed after them.
   */
  readonly internetAccess: ITerraformDependable[];
  /**
   * Private addresses for the masters of one cluster, in existing subnets: the first in the first zone, the second in the
   * next one, and so on, starting again after the last zone.
   *
   * @default - the masters get subnets of their own, from `allocateSubnetCidrs`
   */
  readonly masterAddresses?: string[];
  /**
   * Allocates the next free /28 networks of the reserved range, for subnets whose machines have fixed addresses.
   *
   * The result depends on the order of the calls, so add new calls after the existing ones.
   *
   * @throws ValidationError when the reserved range is used up
   */
  allocateSubnetCidrs(count: number): string[];
}
