import {
  type Block,
  blocksOf,
  listOf,
  referenceOf,
  referencesOf,
  resourcesOf,
  type Template,
  type TemplateResource,
} from "../../../client/stacks/template";
import { readTraffic, type Traffic } from "./traffic";

/** The other end of a rule: a security group, or a network. */
export interface Peer {
  readonly group?: string;
  /** A range, or the expression for ranges that only Terraform knows, like `var.admin_cidrs`. */
  readonly network?: string;
}

/** A rule of a security group. */
export interface Rule {
  /** Address of the resource that declares it. */
  readonly address: string;
  readonly direction: "in" | "out";
  readonly group: string;
  readonly peer: Peer;
  readonly traffic: Traffic;
  readonly why?: string;
}

/** All rules of all security groups, whichever resource declares them. */
export function rulesOf(template: Template): Rule[] {
  return [
    ...resourcesOf(template, "aws_vpc_security_group_ingress_rule").flatMap((rule) =>
      separateRule(rule, "in"),
    ),
    ...resourcesOf(template, "aws_vpc_security_group_egress_rule").flatMap((rule) =>
      separateRule(rule, "out"),
    ),
    ...resourcesOf(template, "aws_security_group_rule").flatMap(olderRule),
    ...resourcesOf(template, "aws_security_group", "aws_default_security_group").flatMap(inlineRules),
  ];
}

/** The newest resources name the same arguments differently. */
function separateRule({ address, args }: TemplateResource, direction: Rule["direction"]): Rule[] {
  return blockRules(address, direction, referenceOf(args.security_group_id), {
    ...args,
    protocol: args.ip_protocol,
    security_groups: args.referenced_security_group_id,
    cidr_blocks: args.cidr_ipv4,
    ipv6_cidr_blocks: args.cidr_ipv6,
    prefix_list_ids: args.prefix_list_id,
  });
}

function olderRule({ address, args }: TemplateResource): Rule[] {
  const block = { ...args, security_groups: args.source_security_group_id };
  return blockRules(
    address,
    args.type === "ingress" ? "in" : "out",
    referenceOf(args.security_group_id),
    block,
  );
}

function inlineRules({ address, args }: TemplateResource): Rule[] {
  return [
    ...blocksOf(args.ingress).flatMap((block) => blockRules(address, "in", address, block)),
    ...blocksOf(args.egress).flatMap((block) => blockRules(address, "out", address, block)),
  ];
}

function blockRules(address: string, direction: Rule["direction"], group: string, block: Block): Rule[] {
  const networks = [block.cidr_blocks, block.ipv6_cidr_blocks, block.prefix_list_ids].flatMap(listOf);
  const peers: Peer[] = [
    ...referencesOf(block.security_groups).map((reference) => ({ group: reference })),
    ...(block.self === true ? [{ group }] : []),
    ...networks.flatMap((network) => networksOf(network, block.for_each)).map((network) => ({ network })),
  ];
  const traffic = readTraffic(block);
  const why = typeof block.description === "string" && { why: block.description };
  return peers.map((peer) => ({ address, direction, group, peer, traffic, ...why }));
}

/** Networks in a value. For an expression, these are its variables and the ranges written in it. */
export function networksOf(value: unknown, forEach?: unknown): string[] {
  const text = String(value);
  if (!text.includes("${")) return [text];
  const expression = text === "${each.value}" ? String(forEach) : text;
  if (expression === "${toset([])}") return [];
  const variables = new Set([...expression.matchAll(/\bvar\.\w+/g)].map(([name]) => name));
  const ranges = [...expression.matchAll(/"([0-9a-fA-F.:]+\/\d+)"/g)].map(([, range]) => range as string);
  const found = variables.size > 0 ? [[...variables].join(" or "), ...ranges] : ranges;
  return found.length > 0 ? found : [expression.replace(/^\$\{(.*)\}$/s, "$1")];
}
