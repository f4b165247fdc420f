import { NatGateway as AwsNatGateway } from "@cdktf/provider-aws/lib/nat-gateway";
import { Eip as AwsEip } from "@cdktf/provider-aws/lib/eip";
import { Route as AwsRoute } from "@cdktf/provider-aws/lib/route";
import { RouteTable as AwsRouteTable } from "@cdktf/provider-aws/lib/route-table";
import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { childOf } from "../private/shared-children";
import { tags } from "../private/tags";
import { ZoneSubnet } from "./zone-subnet";

/** The subnets of one kind. */
export interface SubnetsProps {
  readonly owner: string;
  readonly vpcId: string;
  /** Names of the availability zones. */
  readonly zones: string[];
  /** CIDR ranges of the subnets, one per zone. */
  readonly cidrs: string[];
}

/** One public subnet per zone, with a route to the internet. Machines get a public address only if they request one. */
export class PublicSubnets extends Construct {
  public readonly subnetIds: string[];
  public readonly routeTableId: string;
  public readonly internetAccess: ITerraformDependable[];
  public readonly zones: ZoneSubnet[];

  constructor(
    scope: Construct,
    id: string,
    props: SubnetsProps,
    private readonly gatewayId: string,
  ) {
    super(scope, id);
    const table = new AwsRouteTable(this, "RouteTable", {
      vpcId: props.vpcId,
      tags: tags(props.owner, "public"),
    });
    const route = new AwsRoute(this, "InternetRoute", {
      routeTableId: table.id,
      destinationCidrBlock: "0.0.0.0/0",
      gatewayId,
    });
    this.zones = props.zones.map((_, index) => zoneSubnet(this, "public", props, index, table.id));
    this.subnetIds = this.zones.map(({ subnetId }) => subnetId);
    this.routeTableId = table.id;
    this.internetAccess = [route, ...this.zones.map(({ association }) => association)];
  }

  /** Gives each subnet an IPv6 range, and routes IPv6 to the internet. */
  public addIpv6(rangeOf: (zone: number) => string): void {
    for (const [zone, subnet] of this.zones.entries()) subnet.addIpv6(rangeOf(zone));
    const { routeTableId, gatewayId } = this;
    childOf(
      this,
      "Ipv6Route",
      (id) => new AwsRoute(this, id, { routeTableId, destinationIpv6CidrBlock: "::/0", gatewayId }),
    );
  }
}

function zoneSubnet(
  scope: Construct,
  kind: string,
  props: SubnetsProps,
  index: number,
  routeTableId: string,
) {
  const [zone, cidr] = [props.zones[index] as string, props.cidrs[index] as string];
  const own = tags(props.owner, `${kind}-${index + 1}`);
  return new ZoneSubnet(scope, `Zone${index + 1}`, {
    vpcId: props.vpcId,
    zone,
    cidr,
    routeTableId,
    tags: own,
  });
}

/** Properties for `PrivateSubnets`. */
export interface PrivateSubnetsProps extends SubnetsProps {
  /** Ids of the public subnets that get a NAT gateway: none, the first one, or one per zone. */
  readonly natSubnetIds: string[];
  /** Resources that must exist before a NAT gateway can reach the internet. */
  readonly internetAccess: ITerraformDependable[];
}

/** One private subnet per zone. The internet cannot reach it; its machines reach the internet only through NAT gateways. */
export class PrivateSubnets extends Construct {
  public readonly subnetIds: string[] = [];
  public readonly routeTableIds: string[] = [];
  public readonly internetAccess: ITerraformDependable[] = [];
  public readonly zones: ZoneSubnet[] = [];

  constructor(scope: Construct, id: string, props: PrivateSubnetsProps) {
    super(scope, id);
    const gateways = props.natSubnetIds.map((subnetId, index) => this.createGateway(subnetId, index, props));
    for (const index of props.zones.keys()) this.createZone(index, gateways[index] ?? gateways[0], props);
  }

  private createGateway(subnetId: string, index: number, props: PrivateSubnetsProps): AwsNatGateway {
    const scope = new Construct(this, `Nat${index + 1}`);
    const address = new AwsEip(scope, "Address", {
      domain: "vpc",
      dependsOn: props.internetAccess,
      tags: tags(props.owner, `nat-${index + 1}`),
    });
    return new AwsNatGateway(scope, "Resource", {
      allocationId: address.id,
      subnetId,
      dependsOn: props.internetAccess,
      tags: tags(props.owner, `nat-${index + 1}`),
    });
  }

  private createZone(index: number, gateway: AwsNatGateway | undefined, props: PrivateSubnetsProps): void {
    const zoneTags = tags(props.owner, `private-${index + 1}`);
    const table = new AwsRouteTable(this, `RouteTable${index + 1}`, { vpcId: props.vpcId, tags: zoneTags });
    const subnet = zoneSubnet(this, "private", props, index, table.id);
    this.zones.push(subnet);
    this.subnetIds.push(subnet.subnetId);
    this.routeTableIds.push(table.id);
    this.internetAccess.push(subnet.association);
    if (gateway !== undefined) {
      this.internetAccess.push(
        new AwsRoute(this, `InternetRoute${index + 1}`, {
          routeTableId: table.id,
          destinationCidrBlock: "0.0.0.0/0",
          natGatewayId: gateway.id,
        }),
      );
    }
  }
}
