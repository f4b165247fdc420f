import { createHash } from "node:crypto";

import { CloudError } from "../problem";
import type { Rules, World } from "../rules";
import type { Fields } from "../value";
import { vpcOf } from "./addresses";
import { refuseWhileUsed, text } from "./checks";
import { identity, newId } from "./naming";

const DESTINATIONS = ["destination_cidr_block", "destination_ipv6_cidr_block", "destination_prefix_list_id"];

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/route_table */
export const ROUTE_TABLE: Rules = {
  create: (_, world) => identity("rtb", "route-table", world),
  remove: refuseWhileUsed(
    [["aws_route_table_association", "route_table_id"]],
    (id) => `The routeTable '${id}' has dependencies and cannot be deleted.`,
  ),
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/route */
export const ROUTE: Rules = {
  create: (object, world) => {
    refuseDuplicate(object, world);
    refuseForeignGateway(object, world);
    const digest = createHash("sha1").update(destinationOf(object)).digest().readUInt32BE();
    return {
      id: `r-${text(object.route_table_id) ?? ""}${digest}`,
      origin: "CreateRoute",
      state: "active",
    };
  },
  update: (_, after, world) => {
    refuseForeignGateway(after, world);
    return {};
  },
};

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/route_table_association */
export const ROUTE_TABLE_ASSOCIATION: Rules = {
  create: (object, world) => {
    const subnet = text(object.subnet_id);
    const associations = world.cloud.objects("aws_route_table_association");
    if (subnet !== undefined && associations.some((other) => other.subnet_id === subnet)) {
      throw new CloudError(
        "Resource.AlreadyAssociated",
        `the specified association for route table ${text(object.route_table_id) ?? ""} conflicts with an existing association`,
      );
    }
    const table = world.cloud.get("aws_route_table", text(object.route_table_id));
    const vpc = vpcOf(subnet, world);
    if (table !== undefined && vpc !== undefined && table.vpc_id !== vpc) {
      const message = `Route table ${table.id} and subnet ${subnet ?? ""} belong to different networks`;
      throw new CloudError("InvalidParameterValue", message);
    }
    return { id: newId("rtbassoc") };
  },
};

function destinationOf(object: Fields): string {
  return DESTINATIONS.map((name) => text(object[name]) ?? "").join("");
}

function refuseDuplicate(object: Fields, { cloud }: World): void {
  const sameDestination = (other: Fields) =>
    other.route_table_id === object.route_table_id && destinationOf(other) === destinationOf(object);
  if (!cloud.objects("aws_route").some(sameDestination)) return;
  throw new CloudError(
    "RouteAlreadyExists",
    `The route identified by ${destinationOf(object)} already exists in ${text(object.route_table_id) ?? ""}.`,
  );
}

function refuseForeignGateway(object: Fields, { cloud }: World): void {
  const gateway = cloud.get("aws_internet_gateway", text(object.gateway_id));
  const table = cloud.get("aws_route_table", text(object.route_table_id));
  if (gateway === undefined || table === undefined || gateway.vpc_id === table.vpc_id) return;
  throw new CloudError(
    "InvalidParameterValue",
    `route table ${table.id} and network gateway ${gateway.id} belong to different networks`,
  );
}
