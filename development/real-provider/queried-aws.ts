import type { Block, NestedBlock, ValueType } from "../../simulation/aws/provider/schema";
import { settle } from "../../simulation/aws/provider/settle";
import {
  type Fields,
  instancesOf,
  isFields,
  isList,
  UNKNOWN,
  type Value,
} from "../../simulation/aws/provider/value";
import { proposedState } from "./proposed-state";
import { typedConfig } from "./typed-config";
import type { Problem } from "../../simulation/aws/provider/problem";

/** Kind of type that a provider has. */
export type Kind = "resource" | "data";

/** A provider's plan for one object. */
export interface ObjectPlan {
  readonly planned: Fields;
  /** Top-level arguments whose change replaces the object. */
  readonly replacedBy: readonly string[];
  readonly refusals: readonly Problem[];
}

/** The real or the simulated AWS provider. It is only queried, and creates nothing. */
export interface QueriedAws {
  /** Schema of a type; undefined if the provider has no such type. */
  block(kind: Kind, type: string): Block | undefined;
  /** Errors of a complete configuration. */
  validate(kind: Kind, type: string, config: Fields): Promise<readonly Problem[]>;
  /**
   * Plans a creation or a change.
   *
   * @param proposed the existing object, into which Terraform has merged the configuration
   */
  plan(type: string, prior: Fields | null, proposed: Fields, config: Fields): Promise<ObjectPlan>;
}

/** A provider's decision on a configuration, or on a change of it. */
export type Decision = "refused" | "accepted" | "unchanged" | "updated" | "replaced";

/** Validates a configuration with Terraform and this provider, without asking AWS. */
export async function decisionOn(
  aws: QueriedAws,
  kind: Kind,
  type: string,
  config: Fields,
): Promise<Decision> {
  const block = blockOf(aws, kind, type);
  const whole = typedConfig(block, config);
  if (lacksRequired(block, whole)) return "refused";
  return (await aws.validate(kind, type, whole)).length > 0 ? "refused" : "accepted";
}

/** An object as it may be after its creation. Values that AWS would choose are empty. */
export async function createdObject(aws: QueriedAws, type: string, config: Fields): Promise<Fields> {
  const { planned } = await planOf(aws, type, null, config);
  return { ...settle(blockOf(aws, "resource", type), planned), id: "example" };
}

/** Plans the change of an object to another configuration with Terraform and this provider. */
export async function decisionOnChange(
  aws: QueriedAws,
  type: string,
  prior: Fields,
  config: Fields,
): Promise<Decision> {
  if ((await decisionOn(aws, "resource", type, config)) === "refused") return "refused";
  const { isRefused, changed, replacing } = await effectOf(aws, type, prior, config);
  if (isRefused) return "refused";
  return replacing.length > 0 ? "replaced" : changed.length > 0 ? "updated" : "unchanged";
}

/** The effect of a change, with the names of its top-level arguments and blocks. */
export interface Effect {
  readonly isRefused: boolean;
  readonly changed: readonly string[];
  /** The changed ones that force a replacement. */
  readonly replacing: readonly string[];
}

/** Effect of another configuration on an existing object, without the checks of `validate`. */
export async function effectOf(
  aws: QueriedAws,
  type: string,
  prior: Fields,
  config: Fields,
): Promise<Effect> {
  const block = blockOf(aws, "resource", type);
  const { planned, replacedBy, refusals } = await planOf(aws, type, prior, config);
  const changed = [...block.attributes, ...block.blocks]
    .map(({ name }) => name)
    .filter((name) => partOf(block, prior, name) !== partOf(block, planned, name));
  // Terraform ignores arguments that do not differ
  const replacing = replacedBy.filter((name) => changed.includes(name));
  return { isRefused: refusals.length > 0, changed, replacing };
}

/** A provider's plan for a configuration. */
export function planOf(
  aws: QueriedAws,
  type: string,
  prior: Fields | null,
  config: Fields,
): Promise<ObjectPlan> {
  const block = blockOf(aws, "resource", type);
  const whole = typedConfig(block, config);
  return aws.plan(type, prior, proposedState(block, prior, whole), whole);
}

/** Schema of a type that the provider must have. */
export function blockOf(aws: QueriedAws, kind: Kind, type: string): Block {
  const block = aws.block(kind, type);
  if (block === undefined) throw new Error(`the provider has no ${kind} ${type}`);
  return block;
}

/** Whether Terraform itself refuses a configuration, because the schema requires more. */
function lacksRequired(block: Block, config: Fields): boolean {
  return (
    block.attributes.some(({ name, required }) => required && (config[name] ?? null) === null) ||
    block.blocks.some((nested) => {
      const instances = instancesOf(nested, config[nested.name]);
      const tooMany = nested.maxItems > 0 && instances.length > nested.maxItems;
      const inner = instances.some((instance) => lacksRequired(nested.block, instance));
      return instances.length < nested.minItems || tooMany || inner;
    })
  );
}

/** A text that is the same for equal values of an attribute or nested block. Sets have no order. */
function partOf(block: Block, object: Fields, name: string): string {
  const attribute = block.attributes.find((candidate) => candidate.name === name);
  if (attribute !== undefined) return textOf(attribute.type, object[name]);
  const nested = block.blocks.find((candidate) => candidate.name === name);
  return nested === undefined ? "" : textOfBlocks(nested, object[name]);
}

function textOf(type: ValueType, value: Value | undefined): string {
  if (value === UNKNOWN) return "(known after apply)";
  if (isList(value)) {
    const items = value.map((item) => textOf(Array.isArray(type) ? (type[1] as ValueType) : "dynamic", item));
    return JSON.stringify(type[0] === "set" ? items.sort() : items);
  }
  if (!isFields(value)) return JSON.stringify(value ?? null);
  return JSON.stringify(
    Object.keys(value)
      .sort()
      .map((key) => [key, textOf("dynamic", value[key])]),
  );
}

function textOfBlocks(nested: NestedBlock, value: Value | undefined): string {
  if (value === UNKNOWN) return "(known after apply)";
  const names = [...nested.block.attributes, ...nested.block.blocks].map(({ name }) => name);
  const items = instancesOf(nested, value).map((one) =>
    JSON.stringify(names.map((name) => partOf(nested.block, one, name))),
  );
  return JSON.stringify(nested.nesting === "SET" ? items.sort() : items);
}
