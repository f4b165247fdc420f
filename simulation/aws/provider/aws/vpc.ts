import { CloudError } from "../problem";
import type { Rules } from "../rules";
import { refuseWhileUsed, text } from "./checks";
import { planVpcRange, vpcRange } from "./ipv6";
import { identity, newId } from "./naming";

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/vpc */
export const VPC: Rules = {
  plan: planVpcRange,
  create: (object, world) => {
    if (text(object.cidr_block) === undefined && text(object.ipv4_ipam_pool_id) === undefined) {
      throw new CloudError("MissingParameter", "either a CIDR block or an IPAM pool must be given for a VPC");
    }
    const mainRouteTable = newId("rtb");
    return {
      ...identity("vpc", "vpc", world),
      ...vpcRange(object, world),
      main_route_table_id: mainRouteTable,
      default_route_table_id: mainRouteTable,
      default_network_acl_id: newId("acl"),
      default_security_group_id: newId("sg"),
      dhcp_options_id: newId("dopt"),
    };
  },
  update: (_, after, world) => vpcRange(after, world),
  remove: refuseWhileUsed(
    [
      ["aws_subnet", "vpc_id"],
      ["aws_internet_gateway", "vpc_id"],
      ["aws_route_table", "vpc_id"],
      ["aws_security_group", "vpc_id"],
    ],
    (id) => `The vpc '${id}' has dependencies and cannot be deleted.`,
  ),
};
