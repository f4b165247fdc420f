import { type Block as Arguments, allResourcesOf, type Template } from "../../client/stacks/template";
import type { Block } from "../../simulation/aws/provider/schema";
import { type Fields, isFields, isList, type Value } from "../../simulation/aws/provider/value";
import { typedConfig } from "./typed-config";

/** Arguments of every resource that Terraform keeps to itself. */
const OF_TERRAFORM = [
  "//",
  "connection",
  "count",
  "depends_on",
  "for_each",
  "lifecycle",
  "provider",
  "provisioner",
];

/** A configuration that a stack contains. */
export interface SynthesizedResource {
  readonly type: string;
  /** Where it was found first. */
  readonly address: string;
  readonly config: Fields;
}

/**
 * AWS resources of synthesized stacks, without those that set the same arguments as an earlier one. References have a made-up
 * value, as after the creation of what they refer to.
 */
export function synthesizedResources(
  templates: readonly Template[],
  block: (type: string) => Block | undefined,
): SynthesizedResource[] {
  const found = new Map<string, SynthesizedResource>();
  for (const { type, address, args } of templates.flatMap(allResourcesOf)) {
    const schema = block(type);
    if (!type.startsWith("aws_") || schema === undefined) continue;
    const shape = `${type} ${shapeOf(args)}`;
    if (!found.has(shape))
      found.set(shape, { type, address, config: typedConfig(schema, withoutReferences(args)) });
  }
  return [...found.values()];
}

/** Names of all arguments that are set, to distinguish resources that differ in more than a name or an address. */
function shapeOf(value: unknown): string {
  if (Array.isArray(value)) return `[${[...new Set(value.map(shapeOf))].join()}]`;
  if (typeof value !== "object" || value === null) return "";
  return `{${Object.entries(value)
    .filter(([name]) => !OF_TERRAFORM.includes(name) && name !== "tags")
    .map(([name, inner]) => name + shapeOf(inner))
    .join()}}`;
}

function withoutReferences(args: Arguments): Fields {
  const own = Object.entries(args).filter(([name]) => !OF_TERRAFORM.includes(name));
  return Object.fromEntries(own.map(([name, value]) => [name, literal(name, value as Value)]));
}

function literal(name: string, value: Value): Value {
  if (isList(value)) return value.map((item) => literal(name, item));
  if (isFields(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, literal(key, item)]));
  }
  if (typeof value !== "string") return value;
  return /(?<!\$)\$\{/.test(value) ? madeUp(name, value) : value.replaceAll("$${", "${");
}

/** A value that the provider accepts in place of a reference. */
function madeUp(name: string, expression: string): string {
  if (/policy$/.test(name)) return "{}";
  if (/arn/.test(name) || /\.arn\}$/.test(expression)) return "arn:aws:iam::123456789012:role/example";
  if (/aws_launch_template\./.test(expression)) return "lt-0123456789abcdef0";
  if (/cidr/.test(name)) return "203.0.113.7/32";
  if (/base64|user_data/.test(name)) return "ZXhhbXBsZQ==";
  return "example";
}
