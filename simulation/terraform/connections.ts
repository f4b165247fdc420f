import { allResourcesOf, type Block, blocksOf, type Template } from "../../client/stacks/template";

/** A `connection` block. */
export interface Connection {
  /** Address of its resource. */
  readonly resource: string;
  readonly block: Block;
}

/** All `connection` blocks of a stack: those of resources, and those of their provisioners. */
export function connectionsIn(stack: Template): Connection[] {
  return allResourcesOf(stack).flatMap(({ address, args }) => {
    const provisioners = blocksOf(args.provisioner).flatMap((one) => Object.values(one).flatMap(blocksOf));
    const connections = [args, ...provisioners].flatMap(({ connection }) => blocksOf(connection));
    return connections.map((block) => ({ resource: address, block }));
  });
}

/** Addresses and names that a stack gives to its own resources. */
export function addressesIn(stack: Template): Set<string> {
  const named = allResourcesOf(stack).flatMap(({ type, args }) => {
    const values = [args.private_ip, args.private_ips, args.secondary_private_ips].flat();
    return type === "aws_route53_record" ? [...values, args.name] : values;
  });
  return new Set(named.filter((value): value is string => typeof value === "string"));
}
