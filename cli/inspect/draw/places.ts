import {
  pathOf,
  referenceOf,
  resourcesOf,
  type Template,
  type TemplateResource,
} from "../../../client/stacks/template";
import { plural } from "../../../lib/contracts/plural";
import { type Party, partiesOf, rulesOf } from "../reach";
import { roleId } from "./cluster-boxes";
import type { Cluster } from "../clusters";
import type { Box } from "../reach/mermaid";

/** Machines with the same security groups, and the box that shows them. */
export interface Place {
  /** Name of the party, as in a `Reach`. */
  readonly party: string;
  readonly boxId: string;
  /** The cluster whose masters or agents they are. */
  readonly cluster?: Cluster;
  /** A box to add for them; clusters have their own. */
  readonly box?: Box;
  /** Reference to their VPC; none if their groups are not in the stacks. */
  readonly vpc?: string;
  /** Whether they reach the internet only through something else, such as a NAT gateway. */
  readonly isPrivate: boolean;
}

/** Resource types that reachability is computed from. Others, such as databases, appear by their security groups. */
const KNOWN =
  /^aws_(?:instance|network_interface|lb|(?:default_)?security_group|security_group_rule|vpc_security_group_(?:in|e)gress_rule|subnet|route|route_table|route_table_association|main_route_table_association|default_route_table|eip|eip_association)$/;

/** A copy of a template in which only known resources are left, and the name of each security group is its address. */
export function knownHosts({ resource = {} }: Template): Template {
  const balancers = Object.entries(resource.aws_lb ?? {});
  const groups = ["aws_security_group", "aws_default_security_group"].map((type) => {
    const blocks = Object.entries(resource[type] ?? {});
    const named = blocks.map(([id, args]) => [id, { ...args, tags: { Name: `${type}.${id}` } }]);
    return [type, Object.fromEntries(named)];
  });
  return {
    resource: {
      ...Object.fromEntries(Object.entries(resource).filter(([type]) => KNOWN.test(type))),
      ...Object.fromEntries(groups),
      aws_lb: Object.fromEntries(
        balancers.filter(([, { security_groups }]) => security_groups !== undefined),
      ),
    },
  };
}

/** All machines, load balancers and security groups of a template made by `knownHosts`. */
export function placesOf(all: Template, known: Template, clusters: readonly Cluster[]): Place[] {
  const resources = new Map(
    resourcesOf(all, "aws_security_group", "aws_default_security_group", "aws_instance", "aws_lb").map(
      (one) => [one.address, one],
    ),
  );
  return partiesOf(known, rulesOf(known)).map((party) => {
    const groups = party.groups.flatMap((address) => resources.get(address) ?? []);
    const vpc = groups.length === 0 ? undefined : referenceOf(groups[0]?.args.vpc_id ?? "default");
    const isPrivate = party.hosts.length > 0 && party.hosts.every((host) => !host.isPublic && host.hasWayOut);
    const common = { party: party.name, vpc, isPrivate };
    for (const cluster of clusters) {
      for (const role of ["masters", "agents"] as const) {
        const path = `${cluster.path}/Firewall/${role === "masters" ? "Masters" : "Agents"}/Resource`;
        if (groups.some(({ args }) => pathOf(args) === path)) {
          return { ...common, cluster, boxId: roleId(cluster, role) };
        }
      }
    }
    const hosts = party.hosts.flatMap(({ address }) => resources.get(address) ?? []);
    const box = { id: party.name, lines: linesOf(party, hosts, groups), isOutside: groups.length === 0 };
    return { ...common, boxId: box.id, box };
  });
}

function linesOf(party: Party, hosts: readonly TemplateResource[], groups: readonly TemplateResource[]) {
  const [first] = hosts;
  if (first === undefined) return groups.length === 0 ? [party.name] : groups.map(resourceName);
  if (hosts.length > 1) return [plural(hosts.length, "machine"), resourceName(first), "…"];
  return first.type === "aws_lb" ? ["load balancer", resourceName(first)] : [resourceName(first)];
}

/** The tag `Name` of a resource, or the id of its construct. */
export function resourceName({ id, args }: TemplateResource): string {
  const name = (args.tags as { Name?: string } | undefined)?.Name;
  return (
    name ??
    pathOf(args)
      ?.replace(/\/Resource$/, "")
      .split("/")
      .pop() ??
    id
  );
}
