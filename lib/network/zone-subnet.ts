import { RouteTableAssociation as AwsRouteTableAssociation } from "@cdktf/provider-aws/lib/route-table-association";
import { Subnet as AwsSubnet } from "@cdktf/provider-aws/lib/subnet";
import { type ITerraformDependable, Token } from "cdktf";
import { Construct } from "constructs";
import { preserveAttribute } from "../private/preserved-value";

/** Properties for `ZoneSubnet`. */
export interface ZoneSubnetProps {
  readonly vpcId: string;
  /** Name of the availability zone. */
  readonly zone: string;
  readonly cidr: string;
  readonly routeTableId: string;
  readonly tags: Record<string, string>;
}

/** A subnet in one zone, and the route table it uses. */
export class ZoneSubnet extends Construct {
  public readonly subnetId: string;
  /**
   * Association with the route table. Without it the subnet uses the VPC's main route table, so everything that needs the
   * internet must depend on it.
   */
  public readonly association: ITerraformDependable;
  private readonly subnet: AwsSubnet;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: ZoneSubnetProps,
  ) {
    super(scope, id);
    const subnet = new AwsSubnet(this, "Resource", {
      vpcId: props.vpcId,
      availabilityZone: props.zone,
      cidrBlock: props.cidr,
      tags: props.tags,
      // If the zone was looked up, ignore changes to it: a new zone of AWS must not replace the subnet and everything in it.
      lifecycle: Token.isUnresolved(props.zone) ? { ignoreChanges: ["availability_zone"] } : undefined,
    });
    this.subnet = subnet;
    this.subnetId = subnet.id;
    this.association = new AwsRouteTableAssociation(this, "RouteTableAssociation", {
      subnetId: subnet.id,
      routeTableId: props.routeTableId,
    });
  }

  /**
   * Gives it an IPv6 range. Machines get no address from it unless they ask: with `assign_ipv6_address_on_creation`, the provider would
   * replace the subnet at each change of the range.
   */
  public addIpv6(cidr: string): void {
    this.subnet.ipv6CidrBlock = cidr;
  }

  /** Refuses another zone, as it would replace the subnet and all machines in it. */
  public preserveZone(): void {
    const { zone } = this.props;
    if (Token.isUnresolved(zone)) return;
    preserveAttribute(
      this.subnet,
      "availability_zone",
      `"${zone}"`,
      (live) =>
        `${this.node.path}: 'availabilityZones' (in the demo shop: clusterZones) names ${zone}, but this subnet of the cluster is in ` +
        `${live}, and a live subnet cannot move. Put that zone back; in 'availabilityZones', other zones can ` +
        "follow at the end. If no deploy has succeeded yet, destroy the stack, and deploy again.",
    );
  }
}
