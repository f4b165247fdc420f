import { DataAwsAvailabilityZones } from "@cdktf/provider-aws/lib/data-aws-availability-zones";
import { DataAwsRegion } from "@cdktf/provider-aws/lib/data-aws-region";
import { DefaultSecurityGroup as AwsDefaultSecurityGroup } from "@cdktf/provider-aws/lib/default-security-group";
import { InternetGateway as AwsInternetGateway } from "@cdktf/provider-aws/lib/internet-gateway";
import { Vpc as AwsVpc } from "@cdktf/provider-aws/lib/vpc";
import { Fn, ITerraformDependable, type TerraformProvider } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { followProvider, chosenProvider } from "../private/aws-provider";
import { requireAwsProvider } from "../private/aws-provider-version";
import { addCheck, ignoreChanges, preserveAttribute } from "../private/preserved-value";
import { validateOwnerName } from "../private/owner-name";
import { tags } from "../private/tags";
import { Cidr, formatCidr, parseNetwork } from "../contracts/ipv4";
import { CidrAllocator } from "./cidr-allocator";
import type { FlowLogs } from "./flow-logs";
import { ImportedNetwork, NetworkAttributes } from "./imported-network";
import type { ZoneSubnet } from "./zone-subnet";
import { FIXED_SUBNET_PREFIX, longestPrefix, MAX_ZONES, subnetCidrs } from "./subnet-cidrs";
import type { INetwork } from "./i-network";
import { plural } from "../contracts/plural";
import { checkedProps } from "../private/checked-props";
import { refuseHcl } from "../private/refuse-hcl";
import {
  invalid,
  validateIdentifier,
  validateKnown,
  validateLiteral,
  validateWholeNumber,
} from "../private/value-checks";
import { PrivateSubnets, PublicSubnets } from "./subnets";
import { preservePathOfNamed } from "../private/rename-guard";

/** NAT gateways, through which machines in private subnets reach the internet. */
export enum NatGateways {
  /** No NAT gateway: machines in private subnets cannot reach the internet. */
  NONE = "none",
  /** One NAT gateway, in the first zone: about $39 a month and $0.048 per GB in eu-west-1. That zone is a single point of failure. */
  ONE = "one",
  /** One NAT gateway in each zone: about $39 a month each, and $0.048 per GB in eu-west-1. */
  ONE_PER_ZONE = "one-per-zone",
}

/** Properties for `Network`. */
export interface NetworkProps {
  /**
   * Prefix of the name of every resource, and the value of the tag `cdktf-mesos:cluster`.
   *
   * Lower-case letters, digits and hyphens, at most 32.
   */
  readonly networkName: string;
  /**
   * CIDR range of the VPC. It must be a literal between a /16 and a /24; 2 zones need at least a /23, 6 zones a /21.
   *
   * @default "10.0.0.0/16"
   */
  readonly cidr?: string;
  /**
   * Number of availability zones, 1 to 6.
   *
   * @default - the number of `availabilityZones`, or 2 without them
   */
  readonly zones?: number;
  /**
   * Names of the availability zones.
   *
   * @default - the first available zones of the region
   */
  readonly availabilityZones?: string[];
  /**
   * Whether each zone gets a private subnet in addition to its public one.
   *
   * @default - true if `natGateways` is set to create any, else false
   */
  readonly privateSubnets?: boolean;
  /**
   * NAT gateways, through which machines in private subnets reach the internet. They cost money, see `NatGateways`.
   *
   * @default NatGateways.NONE
   */
  readonly natGateways?: NatGateways;
  /**
   * Destination of the flow logs, which record all traffic of the VPC.
   *
   * @default - no flow logs
   */
  readonly flowLogs?: FlowLogs;
  /**
   * The `AwsProvider` of the network, which its clusters inherit. A live network cannot move to another region or account.
   *
   * @default - the stack's default provider
   */
  readonly provider?: TerraformProvider;
}

/**
 * A VPC across one or several availability zones, with public subnets, optional private subnets, and routes.
 *
 * Its default security group allows no traffic.
 *
 * The range is cut into 16 blocks, so that a new zone moves no subnet: one for the masters, 6 for public and 6 for private subnets. There
 * are no VPC endpoints.
 *
 * It gets an IPv6 range from Amazon once `router.cidrs` of a cluster has an IPv6 network, and keeps that range. Private subnets have none.
 */
export class Network extends Construct implements INetwork {
  /**
   * Uses an existing VPC.
   *
   * @throws ValidationError if a range is not a literal, or a list does not have one entry per zone
   */
  public static fromAttributes(scope: Construct, id: string, attributes: NetworkAttributes): INetwork {
    return new ImportedNetwork(scope, id, attributes);
  }

  public readonly vpcId: string;
  public readonly vpcCidr: string;
  public readonly availabilityZones: string[];
  public readonly publicSubnetIds: string[];
  public readonly privateSubnetIds: string[];
  public readonly publicRouteTableIds: string[];
  public readonly privateRouteTableIds: string[];
  public readonly internetAccess: ITerraformDependable[];
  /**
   * Values of the tag `Name` that its subnets had while it had more zones, or private subnets.
   *
   * @internal
   */
  public readonly _formerSubnets: string[];
  readonly #allocator: CidrAllocator;
  readonly #vpc: AwsVpc;
  readonly #publicSubnets: PublicSubnets;
  readonly #subnets: ZoneSubnet[];

  constructor(scope: Construct, id: string, props: NetworkProps) {
    super(scope, id);
    props = checkedProps(this, "NetworkProps", props);
    followProvider(this, undefined, props.provider);
    validateOwnerName(this, "networkName", props.networkName);
    const zones = validateZones(this, props);
    const cidr = validateVpcCidr(this, props.cidr ?? "10.0.0.0/16", zones);
    const cidrs = subnetCidrs(cidr, zones);
    const owner = props.networkName;
    preservePathOfNamed(this, "network", owner);

    this.vpcCidr = formatCidr(cidr);
    this.availabilityZones = props.availabilityZones ?? availableZones(this, zones);
    this.#allocator = new CidrAllocator(this, parseNetwork(cidrs.reserved) as Cidr);
    this.#vpc = createVpc(this, owner, this.vpcCidr);
    const vpcId = (this.vpcId = this.#vpc.id);
    props.flowLogs?._record(this, owner, vpcId);

    const gateway = new AwsInternetGateway(this, "InternetGateway", { vpcId, tags: tags(owner, "internet") });
    const common = { owner, vpcId, zones: this.availabilityZones };
    const publicSubnets = new PublicSubnets(
      this,
      "Public",
      { ...common, cidrs: cidrs.publicCidrs },
      gateway.id,
    );
    this.#publicSubnets = publicSubnets;
    this.publicSubnetIds = publicSubnets.subnetIds;
    this.publicRouteTableIds = this.availabilityZones.map(() => publicSubnets.routeTableId);

    const natGateways = validateNatGateways(this, props);
    const privateSubnets =
      (props.privateSubnets ?? natGateways !== NatGateways.NONE)
        ? new PrivateSubnets(this, "Private", {
            ...common,
            cidrs: cidrs.privateCidrs,
            natSubnetIds: publicSubnets.subnetIds.slice(0, NAT_COUNTS[natGateways]),
            internetAccess: publicSubnets.internetAccess,
          })
        : undefined;
    this.privateSubnetIds = privateSubnets?.subnetIds ?? [];
    this.privateRouteTableIds = privateSubnets?.routeTableIds ?? [];
    this.internetAccess = [...publicSubnets.internetAccess, ...(privateSubnets?.internetAccess ?? [])];
    this.#subnets = [...publicSubnets.zones, ...(privateSubnets?.zones ?? [])];
    this._formerSubnets = formerSubnets(owner, this);
  }

  public allocateSubnetCidrs(count: number): string[] {
    return this.#allocator.allocate(count);
  }

  /**
   * Gives the VPC an IPv6 range, and each public subnet a /64 of it.
   *
   * @internal
   */
  public _addIpv6(): void {
    const { lifecycle } = this.#vpc;
    this.#vpc.assignGeneratedIpv6CidrBlock = true;
    const followed = [lifecycle?.ignoreChanges ?? []].flat().filter((name) => name !== HAS_IPV6);
    this.#vpc.lifecycle = { ...lifecycle, ignoreChanges: followed };
    this.#publicSubnets.addIpv6((zone) => this.#ipv6Range(zone));
  }

  /**
   * The IPv6 range for a subnet from `allocateSubnetCidrs`. It needs `_addIpv6`.
   *
   * @internal
   */
  public _ipv6RangeFor(allocated: string): string {
    const [subnet, vpc] = [allocated, this.vpcCidr].map(parseNetwork) as [Cidr, Cidr];
    return this.#ipv6Range(MAX_ZONES + (subnet.first - vpc.first) / 2 ** (32 - FIXED_SUBNET_PREFIX));
  }

  /** One of the 256 networks of size /64 in Amazon's /56. */
  #ipv6Range(index: number): string {
    return Fn.cidrsubnet(this.#vpc.ipv6CidrBlock, 8, index);
  }

  /**
   * Refuses changes that would replace the VPC or its subnets, with all machines in them.
   *
   * @internal
   */
  public _preservePlace(): void {
    const cidr = JSON.stringify(this.vpcCidr);
    preserveAttribute(
      this.#vpc,
      "cidr_block",
      cidr,
      (live) =>
        `${this.node.path}: 'cidr' is ${cidr}, but machines are in a VPC with "${live}", which ` +
        "cannot change. Set that again. For another range, create a second network and cluster.",
    );
    for (const subnet of this.#subnets) subnet.preserveZone();
  }
}

/** Names of all subnets that a network had if it once had more zones, or private subnets. */
function formerSubnets(owner: string, { publicSubnetIds, privateSubnetIds }: INetwork): string[] {
  const names = (kind: string, zones: number) =>
    Array.from(
      { length: MAX_ZONES - zones },
      (_, index) => tags(owner, `${kind}-${zones + index + 1}`).Name as string,
    );
  return [...names("public", publicSubnetIds.length), ...names("private", privateSubnetIds.length)];
}

const HAS_IPV6 = "assign_generated_ipv6_cidr_block";

function createVpc(scope: Construct, owner: string, cidrBlock: string): AwsVpc {
  requireAwsProvider(scope);
  const vpc = new AwsVpc(scope, "Resource", {
    cidrBlock,
    enableDnsHostnames: true,
    enableDnsSupport: true,
    tags: tags(owner, "vpc"),
  });
  // When IPv6 is turned off again, the provider leaves the subnets their ranges, and AWS then refuses to take that of the VPC.
  ignoreChanges(vpc, HAS_IPV6);
  new AwsDefaultSecurityGroup(scope, "DefaultSecurityGroup", {
    vpcId: vpc.id,
    tags: tags(owner, "default-closed"),
  });
  if (chosenProvider(scope) !== undefined) preserveRegion(scope, vpc);
  return vpc;
}

/** Stops a plan that would replace the VPC in another region. Its clusters check that too, but they may be in other stacks. */
function preserveRegion(scope: Construct, vpc: AwsVpc): void {
  const region = `data.aws_region.${new DataAwsRegion(scope, "Kept-Region").friendlyUniqueId}.region`;
  const refusal = (live: string) =>
    `${scope.node.path}: the network is in ${live}, but the region of 'provider' is \${${region}}, and a live network cannot ` +
    `move. Give it an AwsProvider for ${live}.`;
  preserveAttribute(vpc, "region", region, refusal);
}

const NAT_COUNTS = { [NatGateways.NONE]: 0, [NatGateways.ONE]: 1, [NatGateways.ONE_PER_ZONE]: MAX_ZONES };

/** Letters of the zones to choose from: a fixed set, which does not grow when a region gets another zone. */
const ZONE_LETTERS = ["a", "b", "c", "d", "e", "f"];

/** Looks up the first zones of the region. If it has fewer, the plan fails with an error that says what to change. */
function availableZones(scope: Construct, zones: number): string[] {
  const { region } = new DataAwsRegion(scope, "Region");
  const lookup = new DataAwsAvailabilityZones(scope, "Zones", {
    state: "available",
    filter: [
      { name: "zone-name", values: ZONE_LETTERS.map((letter) => `${region}${letter}`) },
      { name: "opt-in-status", values: ["opt-in-not-required"] },
    ],
  });
  refuseHcl(scope);
  const message = `${scope.node.path}: 'zones' is ${zones}, but the region has fewer zones; lower 'zones' or choose another region`;
  addCheck(lookup, "postcondition", `length(self.names) >= ${zones}`, message);
  return Array.from({ length: zones }, (_, index) => Fn.element(lookup.names, index) as string);
}

function validateNatGateways(scope: Construct, props: NetworkProps): NatGateways {
  const natGateways = props.natGateways ?? NatGateways.NONE;
  validateLiteral(scope, "natGateways", natGateways, /^(?:none|one|one-per-zone)$/, "one of NatGateways");
  if (natGateways !== NatGateways.NONE && props.privateSubnets === false) {
    throw new ValidationError(
      scope,
      `'natGateways' is ${JSON.stringify(natGateways)}, but 'privateSubnets' is false; leave one of the two out`,
    );
  }
  return natGateways;
}

function validateZones(scope: Construct, props: NetworkProps): number {
  const named = props.availabilityZones?.length;
  const zones = props.zones ?? named ?? 2;
  validateWholeNumber(scope, "zones", zones, [1, MAX_ZONES]);
  for (const name of props.availabilityZones ?? []) validateIdentifier(scope, "availabilityZones", name);
  if (named !== undefined && named !== zones) {
    const names = JSON.stringify(props.availabilityZones);
    throw new ValidationError(
      scope,
      `'availabilityZones' must name ${plural(zones, "zone")}, got ${names}; name as many as 'zones' says`,
    );
  }
  return zones;
}

function validateVpcCidr(scope: Construct, text: string, zones: number): Cidr {
  validateKnown(scope, "cidr", text, 'the range itself, like "10.0.0.0/16"');
  const cidr = parseNetwork(text);
  if (cidr === undefined) {
    throw invalid(scope, "cidr", 'be a network like "10.0.0.0/16"', text);
  }
  const longest = longestPrefix(zones);
  if (cidr.prefix < 16 || cidr.prefix > longest) {
    const rule =
      cidr.prefix < 16
        ? "no larger than a /16, the largest AWS takes"
        : `at most a /${longest} to hold the subnets of ${plural(zones, "zone")}`;
    throw invalid(scope, "cidr", `be ${rule}`, text);
  }
  return cidr;
}
