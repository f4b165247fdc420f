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
import { readTraffic, type Traffic, type TrafficFields } from "./traffic";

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

function separateRule({ address, args }: TemplateResource, direction: Rule["direction"]): Rule[] {
  const { referenced_security_group_id: group, cidr_ipv4, cidr_ipv6, prefix_list_id } = args;
  const networks = [cidr_ipv4, cidr_ipv6, prefix_list_id].filter((network) => network !== undefined);
  const peers: Peer[] = [
    ...referencesOf(group).map((reference) => ({ group: reference })),
    ...networks.flatMap((network) => networksOf(network, args.for_each)).map((network) => ({ network })),
  ];
  const traffic = readTraffic({
    protocol: args.ip_protocol,
    from: args.from_port,
    to: args.to_port,
  } as TrafficFields);
  const rule = { address, direction, group: referenceOf(args.security_group_id), traffic };
  return peers.map((peer) => ({ ...rule, peer, ...why(args) }));
}

function olderRule({ address, args }: TemplateResource): Rule[] {
  const group = referenceOf(args.security_group_id);
  const direction = args.type === "ingress" ? "in" : "out";
  return blockRules(address, direction, group, {
    ...args,
    security_groups: args.source_security_group_id,
  });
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
    ...networks.flatMap((network) => networksOf(network)).map((network) => ({ network })),
  ];
  const traffic = readTraffic({
    protocol: block.protocol,
    from: block.from_port,
    to: block.to_port,
  } as TrafficFields);
  return peers.map((peer) => ({ address, direction, group, peer, traffic, ...why(block) }));
}

function why({ description }: Block): Pick<Rule, "why"> {
  return typeof description === "string" ? { why: description } : {};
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
