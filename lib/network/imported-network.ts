import { Fn, type ITerraformDependable, Token, type TerraformProvider } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { ValidationError } from "../errors";
import { followProvider } from "../private/aws-provider";
import { checkedProps } from "../private/checked-props";
import { addressAt, Cidr, cidrContains, parseNetwork } from "../contracts/ipv4";
import { CidrAllocator } from "./cidr-allocator";
import type { INetwork } from "./i-network";
import { invalid, known, validateIdentifier, validateWholeNumber } from "../private/value-checks";
import { terraformValue } from "../private/terraform-literal";

/** Attributes of an existing VPC, for `Network.fromAttributes`. */
export interface NetworkAttributes {
  /** Id of the VPC. */
  readonly vpcId: string;
  /** CIDR range of the VPC. It must be a literal, because addresses are computed from it at synth. */
  readonly vpcCidr: string;
  /**
   * Further CIDR ranges of the VPC. They must be literals.
   *
   * @default - none
   */
  readonly secondaryCidrs?: string[];
  /**
   * CIDR range inside the VPC that no subnet uses, with space for a /28 in each zone. It must be a literal.
   *
   * Subnets for machines with fixed addresses (the masters) are created in it.
   *
   * @default - `masterAddresses` must be given
   */
  readonly reservedCidr?: string;
  /**
   * Free private addresses in the existing subnets, one for each master, for a VPC in which you cannot create subnets. They must
   * be literals.
   *
   * The first is in the first zone, the second in the next one, and so on, starting again after the last zone.
   *
   * Leave out `reservedCidr` and the route tables. AWS keeps the first four addresses of a subnet and the last. Ask the owner of the VPC to
   * [reserve yours](https://docs.aws.amazon.com/vpc/latest/userguide/subnet-cidr-reservation.html).
   *
   * @default - the masters get new subnets in `reservedCidr`
   */
  readonly masterAddresses?: string[];
  /**
   * Names of the availability zones.
   *
   * This list and those of the subnets and route tables may be tokens, such as the outputs of a VPC module. Of such a list, one entry is
   * used for each zone, from the beginning. A shorter list of route tables starts again after its last entry.
   */
  readonly availabilityZones: string[];
  /**
   * Number of zones, from 1 to 6. You need it if `availabilityZones` is a token as a whole.
   *
   * @default - the number of `availabilityZones`
   */
  readonly zones?: number;
  /**
   * Ids of the public subnets, one per zone.
   *
   * @default - none
   */
  readonly publicSubnetIds?: string[];
  /**
   * Ids of the route tables of the public subnets, one per zone. With `masterAddresses`, they may be missing.
   *
   * @default - none
   */
  readonly publicRouteTableIds?: string[];
  /**
   * Ids of the private subnets, one per zone.
   *
   * @default - none
   */
  readonly privateSubnetIds?: string[];
  /**
   * Ids of the route tables of the private subnets, one per zone. With `masterAddresses`, they may be missing.
   *
   * @default - none
   */
  readonly privateRouteTableIds?: string[];
  /**
   * The `AwsProvider` for the region of the VPC, which its clusters inherit.
   *
   * @default - the stack's default provider
   */
  readonly provider?: TerraformProvider;
}

const SUBNET_LISTS = [
  "publicSubnetIds",
  "publicRouteTableIds",
  "privateSubnetIds",
  "privateRouteTableIds",
] as const;

/** An existing VPC, as returned by `Network.fromAttributes`. */
export class ImportedNetwork extends Construct implements INetwork {
  public readonly vpcId: string;
  public readonly vpcCidr: string;
  public readonly secondaryCidrs?: string[];
  public readonly masterAddresses?: string[];
  public readonly availabilityZones: string[];
  public readonly publicSubnetIds: string[];
  public readonly privateSubnetIds: string[];
  public readonly publicRouteTableIds: string[];
  public readonly privateRouteTableIds: string[];
  public readonly internetAccess: ITerraformDependable[] = [];
  private readonly allocator?: CidrAllocator;
  /** Path of the cluster whose masters have `masterAddresses`. */
  private addressOwner?: string;

  constructor(scope: Construct, id: string, attributes: NetworkAttributes) {
    super(scope, id);
    attributes = checkedProps(this, "NetworkAttributes", attributes);
    attributes = withEntries(this, attributes);
    followProvider(this, undefined, attributes.provider);
    const ranges = vpcRanges(this, attributes);
    const reserved = reservedRange(this, attributes, ranges);
    validateMasterAddresses(this, attributes, ranges);
    validateLists(this, attributes);
    validateIdentifier(this, "vpcId", attributes.vpcId);
    this.vpcId = attributes.vpcId;
    this.vpcCidr = attributes.vpcCidr;
    this.secondaryCidrs = attributes.secondaryCidrs;
    this.masterAddresses = attributes.masterAddresses;
    this.availabilityZones = attributes.availabilityZones;
    this.publicSubnetIds = attributes.publicSubnetIds ?? [];
    this.privateSubnetIds = attributes.privateSubnetIds ?? [];
    this.publicRouteTableIds = attributes.publicRouteTableIds ?? [];
    this.privateRouteTableIds = attributes.privateRouteTableIds ?? [];
    this.allocator = reserved === undefined ? undefined : new CidrAllocator(this, reserved);
  }

  public allocateSubnetCidrs(count: number): string[] {
    if (this.allocator === undefined) {
      throw new ValidationError(this, "'reservedCidr' must be given to create subnets, got nothing");
    }
    return this.allocator.allocate(count);
  }

  /**
   * Gives `masterAddresses` to the masters of a cluster.
   *
   * @throws ValidationError if those of another cluster have them
   * @internal
   */
  public _takeMasterAddresses(cluster: IConstruct): void {
    if (this.addressOwner !== undefined) {
      throw new ValidationError(
        cluster,
        `'masterAddresses' of the network must be free, got those of ${this.addressOwner}; ` +
          "call 'Network.fromAttributes' once for each cluster, with different addresses",
      );
    }
    this.addressOwner = cluster.node.path;
  }
}

/** Replaces each list that only Terraform knows by a token for each zone. */
function withEntries(scope: Construct, attributes: NetworkAttributes): NetworkAttributes {
  const { availabilityZones: names, zones = known(names)?.length } = attributes;
  if (zones === undefined)
    throw invalid(
      scope,
      "availabilityZones",
      "have a length that is known at synth",
      names,
      "set 'zones' to the number of zones",
    );
  if (attributes.zones !== undefined) validateWholeNumber(scope, "zones", zones, [1, 6]);
  if (!Token.isUnresolved(names) && names.length !== zones)
    throw invalid(
      scope,
      "zones",
      `be ${names.length}, the number of 'availabilityZones'`,
      zones,
      "leave it out",
    );
  const lists = (["availabilityZones", ...SUBNET_LISTS] as const)
    .filter((name) => Token.isUnresolved(attributes[name]))
    .map((name) => {
      // It may be a set.
      const list = Fn.tolist(terraformValue(attributes[name]));
      const entry = (index: number): unknown =>
        name.endsWith("TableIds") ? Fn.element(list, index) : Fn.lookupNested(list, [index]);
      return [name, Array.from({ length: zones }, (_, index) => Token.asString(entry(index)))] as const;
    });
  return { ...attributes, ...Object.fromEntries(lists) };
}

function vpcRanges(scope: Construct, { vpcCidr, secondaryCidrs = [] }: NetworkAttributes): Cidr[] {
  refuseUnknownList(scope, "secondaryCidrs", secondaryCidrs);
  return [
    literalCidr(scope, "vpcCidr", vpcCidr),
    ...secondaryCidrs.map((text) => literalCidr(scope, "secondaryCidrs", text)),
  ];
}

function reservedRange(
  scope: Construct,
  { vpcCidr, secondaryCidrs, reservedCidr, masterAddresses }: NetworkAttributes,
  ranges: Cidr[],
): Cidr | undefined {
  if ((reservedCidr === undefined) === (masterAddresses === undefined)) {
    throw new ValidationError(
      scope,
      `supply either 'reservedCidr' or 'masterAddresses', got ${reservedCidr === undefined ? "neither" : "both"}`,
    );
  }
  if (reservedCidr === undefined) return undefined;
  const reserved = literalCidr(scope, "reservedCidr", reservedCidr);
  if (!ranges.some((range) => cidrContains(range, reserved))) {
    const others =
      secondaryCidrs === undefined ? "" : ` or 'secondaryCidrs' ${JSON.stringify(secondaryCidrs)}`;
    const rule = `lie inside 'vpcCidr' ${JSON.stringify(vpcCidr)}${others}`;
    const fix = "if the VPC has more ranges, add them to 'secondaryCidrs'";
    throw invalid(scope, "reservedCidr", rule, reservedCidr, fix);
  }
  return reserved;
}

function validateMasterAddresses(
  scope: Construct,
  { masterAddresses = [] }: NetworkAttributes,
  ranges: Cidr[],
): void {
  refuseUnknownList(scope, "masterAddresses", masterAddresses);
  for (const [index, text] of masterAddresses.entries()) {
    const address = Token.isUnresolved(text) ? undefined : parseNetwork(`${text}/32`);
    const isInside = address !== undefined && ranges.some((range) => cidrContains(range, address));
    if (isInside && masterAddresses.indexOf(text) === index) continue;
    const rule = `hold different literal addresses of the VPC, like "${addressAt(ranges[0] as Cidr, 10)}"`;
    throw invalid(scope, "masterAddresses", rule, text);
  }
}

function literalCidr(scope: Construct, property: string, text: string): Cidr {
  const cidr = parseNetwork(text);
  if (cidr !== undefined) return cidr;
  throw invalid(scope, property, 'be a literal network like "10.0.0.0/16"', text);
}

/** Not even its entries may be tokens, so the advice of `validateKnownList` would be wrong. */
function refuseUnknownList(scope: Construct, property: string, list: string[]): void {
  if (Token.isUnresolved(list)) throw invalid(scope, property, "be a list known at synth", list);
}

function validateLists(scope: Construct, attributes: NetworkAttributes): void {
  for (const property of ["availabilityZones", ...SUBNET_LISTS] as const) {
    for (const entry of attributes[property] ?? []) validateIdentifier(scope, property, entry);
  }
  const zones = attributes.availabilityZones.length;
  for (const property of SUBNET_LISTS) {
    const list = attributes[property];
    if (list !== undefined && list.length !== zones) {
      const rule = `have one entry for ${zones === 1 ? "the only zone" : `each of the ${zones} zones`}`;
      throw invalid(scope, property, rule, list);
    }
  }
  if (attributes.publicSubnetIds === undefined && attributes.privateSubnetIds === undefined) {
    throw new ValidationError(scope, "supply 'publicSubnetIds' or 'privateSubnetIds', got neither");
  }
  for (const kind of ["public", "private"] as const) {
    const [subnets, tables] = [attributes[`${kind}SubnetIds`], attributes[`${kind}RouteTableIds`]];
    // Only new subnets need a route table.
    if (tables === undefined && attributes.masterAddresses !== undefined) continue;
    if ((subnets === undefined) !== (tables === undefined)) {
      throw new ValidationError(
        scope,
        `'${kind}SubnetIds' and '${kind}RouteTableIds' must be given together`,
      );
    }
  }
}
