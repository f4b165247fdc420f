import { type Cidr, cidrOf, cidrsOverlap, formatCidr, parseCidr } from "../../../lib/contracts/ipv4";
import { resourcesOf, type Template } from "../../../client/stacks/template";

/** An object that must exist before a stack is deployed, and the EC2 call that creates it. */
export interface ExistingObject {
  readonly id: string;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
}

const ID = /\b(?:vpc|subnet|rtb|sg|igw)-(?:[0-9a-f]{17}|[0-9a-f]{8})\b/g;

/** Id of the VPC for subnets, route tables and security groups if the stack names none. */
const OTHER_VPC = "vpc-00000000000000000";

/** Size of a VPC, and of each subnet in it. Addresses in a stack show only where it adds subnets of its own. */
const VPC_BITS = 16;
const SUBNET_BITS = 24;

/**
 * Finds the VPCs, subnets, route tables, security groups and internet gateways that a stack only refers to by their ids.
 *
 * @param region in which they exist
 * @param variables values of the stack's variables
 * @returns them in the order of their creation
 */
export function existingNetwork(
  stack: Template,
  region: string,
  variables: Readonly<Record<string, string>> = {},
): ExistingObject[] {
  const ids = [...new Set(JSON.stringify([stack, variables]).match(ID))];
  const named = (kind: string) => ids.filter((id) => id.startsWith(`${kind}-`));
  if (ids.length === 0) return [];
  const vpcs = named("vpc").length > 0 ? named("vpc") : [OTHER_VPC];
  const [VpcId = ""] = vpcs;
  const free = freeRanges(stack, VpcId);
  return [
    ...vpcs.map((id) => create(id, "CreateVpc", { CidrBlock: formatCidr(rangeOf(stack, id)) })),
    ...named("subnet").map((id, index) =>
      create(id, "CreateSubnet", {
        VpcId,
        CidrBlock: formatCidr(free[index] as Cidr),
        AvailabilityZone: `${region}${index % 2 === 0 ? "a" : "b"}`,
      }),
    ),
    ...named("rtb").map((id) => create(id, "CreateRouteTable", { VpcId })),
    ...named("sg").map((id) =>
      create(id, "CreateSecurityGroup", { VpcId, GroupName: id, GroupDescription: "exists already" }),
    ),
    ...named("igw").map((id) => create(id, "CreateInternetGateway", {})),
  ];
}

function create(id: string, action: string, parameters: ExistingObject["parameters"]): ExistingObject {
  return { id, action, parameters };
}

/** Addresses of the subnets that a stack adds to a VPC. */
function addedTo(stack: Template, vpc: string): Cidr[] {
  return resourcesOf(stack, "aws_subnet")
    .filter(({ args }) => args.vpc_id === vpc)
    .flatMap(({ args }) => parseCidr(String(args.cidr_block)) ?? []);
}

function rangeOf(stack: Template, vpc: string): Cidr {
  const { first } = addedTo(stack, vpc)[0] ?? (parseCidr("172.31.0.0/16") as Cidr);
  return cidrOf(first, VPC_BITS);
}

function freeRanges(stack: Template, vpc: string): Cidr[] {
  const { first, size } = rangeOf(stack, vpc);
  const added = addedTo(stack, vpc);
  const all = Array.from({ length: 2 ** (SUBNET_BITS - VPC_BITS) }, (_, index) =>
    cidrOf(first + (index * size) / 2 ** (SUBNET_BITS - VPC_BITS), SUBNET_BITS),
  );
  return all.filter((range) => !added.some((one) => cidrsOverlap(one, range)));
}
