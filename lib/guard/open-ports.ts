import { isEveryone } from "../contracts/exposure-text";
import { DNS_PORT, LOCAL_PORTS, RESERVED_RULES, SSH_PORT } from "../contracts/ports";
import { type Block, blocksOf, type Configuration, type Resource } from "./configuration";
import { METADATA_KEY, type ResourceMetadata } from "../contracts/resource-metadata";

/** Ports for administrators, or for traffic inside a cluster. */
interface InnerPorts {
  readonly protocol: string;
  readonly first: number;
  readonly last: number;
}

/** The ports by which administrators control a machine. */
export const ADMIN_PORTS: Readonly<Record<number, string>> = {
  [SSH_PORT]: "SSH",
  2375: "Docker's API",
  2376: "Docker's API",
  3389: "RDP",
};

const INNER_PORTS: readonly InnerPorts[] = [
  ...Object.keys(ADMIN_PORTS)
    .map(Number)
    .map((port) => ({ protocol: "tcp", first: port, last: port })),
  ...RESERVED_RULES.flatMap(({ protocol, ports }) =>
    ports === undefined ? [] : [{ protocol, first: ports[0], last: ports[1] }],
  ),
  ...LOCAL_PORTS.map(({ protocol, port }) => ({ protocol, first: port, last: port })),
];

/** Finds rules that open ports for administrators or for traffic inside a cluster to everybody. */
export function openPorts(resource: Resource, configuration: Configuration): string[] {
  if (isPublishedDns(resource)) return [];
  return ingressesOf(resource).flatMap((rule) => {
    const open = networksOf(rule, configuration).filter(isEveryone);
    const ports = innerPorts(rule);
    if (open.length === 0 || ports.length === 0) return [];
    return `${open.join(" and ")} must not reach ${ports.join(", ")}; name the networks that may`;
  });
}

/** The ingress rules of a resource. Newer resources name a rule's networks and protocol differently. */
function ingressesOf({ type, block }: Resource): Block[] {
  if (type === "aws_vpc_security_group_ingress_rule") return [block];
  if (type === "aws_security_group_rule") return block.type === "ingress" ? [block] : [];
  const isGroup = type === "aws_security_group" || type === "aws_default_security_group";
  return isGroup ? blocksOf(block.ingress) : [];
}

/** Such a rule is one of a load balancer, and leads to a task instead of the agent's name server. */
function isPublishedDns({ block }: Resource): boolean {
  const metadata = (block["//"] as Record<string, ResourceMetadata> | undefined)?.[METADATA_KEY];
  return metadata?.isPublishedPort === true && block.from_port === DNS_PORT && block.to_port === DNS_PORT;
}

/** Networks written in a rule, in its expressions, or in the defaults of the variables that it uses. */
export function networksOf(rule: Block, { variable = {} }: Configuration): string[] {
  const networks = [rule.cidr_ipv4, rule.cidr_ipv6, rule.cidr_blocks, rule.ipv6_cidr_blocks];
  const texts = networks.flatMap((one) => one ?? []).map(String);
  const expressions = texts.some((text) => text.includes("each."))
    ? [...texts, JSON.stringify(rule.for_each)]
    : texts;
  const variables = expressions.flatMap((text) =>
    [...text.matchAll(/\bvar\.(\w+)/g)].map(([, name]) => name as string),
  );
  const all = [...expressions, ...variables.map((name) => JSON.stringify(variable[name]?.default) ?? "")];
  return [...new Set(all.flatMap((text) => text.match(/[0-9a-fA-F.:]+\/\d+/g) ?? []))];
}

/** Inner ports that a rule opens: all of them if only Terraform knows the ports of the rule. */
function innerPorts({ ip_protocol, protocol = ip_protocol, from_port: from, to_port: to }: Block): string[] {
  const [first, last] = typeof from === "number" && typeof to === "number" ? [from, to] : [0, 65_535];
  const name = { "-1": "all", "6": "tcp", "17": "udp" }[String(protocol)] ?? String(protocol).toLowerCase();
  const opened = INNER_PORTS.filter(
    (ports) => name === "all" || (ports.protocol === name && first <= ports.last && ports.first <= last),
  );
  return [
    ...new Set(
      opened.map((ports) => `${ports.protocol} ${[...new Set([ports.first, ports.last])].join("-")}`),
    ),
  ];
}
