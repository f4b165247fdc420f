import { blocksOf, referenceOf, resourcesOf, type Template } from "../../../client/stacks/template";

/** Default routes of a subnet. If the template does not define them, both kinds count as present. */
export interface SubnetRoutes {
  /** Whether one leads to an internet gateway, so that the internet can reach machines with a public address. */
  readonly internet: boolean;
  /** Whether one leads to something else, like a NAT gateway, through which no connections come in. */
  readonly outOnly: boolean;
}

const EVERYWHERE = ["0.0.0.0/0", "::/0"];
const UNKNOWN: SubnetRoutes = { internet: true, outOnly: true };
const NONE: SubnetRoutes = { internet: false, outOnly: false };

/** Default routes of a subnet, which is given as a reference. */
export function routesOf(template: Template, subnet: string): SubnetRoutes {
  const tables = resourcesOf(template, "aws_route_table_association")
    .filter(({ args }) => referenceOf(args.subnet_id) === subnet)
    .map(({ args }) => referenceOf(args.route_table_id));
  const table = tables[0] ?? mainTable(template, subnet);
  if (table === undefined) return NONE;
  return isMade(template, "aws_route_table", table) ? routesOfTable(template, table) : UNKNOWN;
}

function routesOfTable(template: Template, table: string): SubnetRoutes {
  const separate = resourcesOf(template, "aws_route").filter(
    ({ args }) => referenceOf(args.route_table_id) === table,
  );
  const inline = resourcesOf(template, "aws_route_table")
    .filter(({ address }) => address === table)
    .flatMap(({ args }) => blocksOf(args.route));
  const everywhere = [...separate.map(({ args }) => args), ...inline].filter((route) =>
    [
      route.destination_cidr_block,
      route.cidr_block,
      route.destination_ipv6_cidr_block,
      route.ipv6_cidr_block,
    ].some((range) => EVERYWHERE.includes(String(range))),
  );
  return {
    internet: everywhere.some((route) => route.gateway_id !== undefined),
    outOnly: everywhere.some((route) => route.gateway_id === undefined),
  };
}

/**
 * The VPC's main route table, which a subnet without its own table uses. `undefined` for that of a new VPC, which has no
 * default route.
 */
function mainTable(template: Template, subnet: string): string | undefined {
  const isOurs = isMade(template, "aws_subnet", subnet);
  const others = resourcesOf(template, "aws_main_route_table_association", "aws_default_route_table");
  return isOurs && others.length === 0 ? undefined : "a main route table";
}

function isMade(template: Template, type: string, reference: string): boolean {
  return resourcesOf(template, type).some(({ address }) => address === reference);
}
