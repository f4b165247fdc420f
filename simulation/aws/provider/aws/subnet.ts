import { CloudError } from "../problem";
import type { Rules, World } from "../rules";
import type { Fields } from "../value";
import { refuseWhileUsed, text } from "./checks";
import { type Cidr, cidrsOverlap, cidrContains, parseCidr } from "../../../../lib/contracts/ipv4";
import { refuseSubnetRange } from "./ipv6";
import { identity } from "./naming";
import { zoneId, zoneNames } from "./zones";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/subnet */
export const SUBNET: Rules = {
  create: (object, world) => {
    refuseRange(object, world);
    refuseSubnetRange(object, world);
    const zone = zoneOf(object, world);
    return {
      ...identity("subnet", "subnet", world),
      availability_zone: zone,
      availability_zone_id: zoneId(zone),
      private_dns_hostname_type_on_launch: "ip-name",
    };
  },
  update: (_, after, world) => {
    refuseSubnetRange(after, world);
    return {};
  },
  remove: refuseWhileUsed(
    [
      ["aws_network_interface", "subnet_id"],
      ["aws_instance", "subnet_id"],
      ["aws_lb", "subnets"],
      ["aws_nat_gateway", "subnet_id"],
    ],
    (id) => `The subnet '${id}' has dependencies and cannot be deleted.`,
  ),
};

function zoneOf(object: Fields, { region }: World): string {
  const zones = zoneNames(region);
  const requested =
    text(object.availability_zone) ?? zones.find((name) => zoneId(name) === object.availability_zone_id);
  if (requested === undefined || zones.includes(requested)) return requested ?? zones[0] ?? region;
  throw new CloudError(
    "InvalidParameterValue",
    `Value (${requested}) for parameter availabilityZone is invalid. Subnets can currently only be created in the following availability zones: ${zones.join(", ")}.`,
  );
}

function refuseRange(object: Fields, { cloud }: World): void {
  const own = text(object.cidr_block) ?? "";
  const range = parseCidr(own);
  if (range === undefined) return;
  const size = Number(own.split("/")[1]);
  if (size < 16 || size > 28) {
    throw new CloudError(
      "InvalidSubnet.Range",
      `The CIDR '${own}' is invalid: it must have between /16 and /28.`,
    );
  }
  const vpc = parseCidr(text(cloud.get("aws_vpc", text(object.vpc_id))?.cidr_block) ?? "");
  if (vpc !== undefined && !cidrContains(vpc, range)) {
    throw new CloudError(
      "InvalidSubnet.Range",
      `The CIDR '${own}' is invalid: it is not inside that of its VPC.`,
    );
  }
  if (siblingRanges(object, cloud).some((sibling) => cidrsOverlap(sibling, range))) {
    throw new CloudError("InvalidSubnet.Conflict", `The CIDR '${own}' conflicts with another subnet`);
  }
}

function siblingRanges(object: Fields, cloud: World["cloud"]): Cidr[] {
  return cloud
    .objects("aws_subnet")
    .filter((subnet) => subnet.vpc_id === object.vpc_id)
    .map((subnet) => parseCidr(text(subnet.cidr_block) ?? ""))
    .filter((range) => range !== undefined);
}
