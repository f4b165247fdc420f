/**
 * Type of an attribute, in the JSON form Terraform uses for types.
 *
 * @see https://developer.hashicorp.com/terraform/plugin/terraform-plugin-protocol
 */
export type ValueType =
  | "string"
  | "number"
  | "bool"
  | "dynamic"
  | readonly ["list" | "set" | "map", ValueType]
  | readonly ["object", Readonly<Record<string, ValueType>>];

/** One argument or attribute of a block. */
export interface Attribute {
  /** Name as Terraform spells it. */
  readonly name: string;
  readonly type: ValueType;
  /** Whether the configuration must set it. */
  readonly required: boolean;
  /** Whether the configuration may set it. */
  readonly optional: boolean;
  /** Whether the provider sets it if the configuration does not. */
  readonly computed: boolean;
  /**
   * Whether the provider receives the value without plan and state containing it.
   *
   * @default false
   */
  readonly writeOnly?: boolean;
}

/** How a nested block may be repeated, and how its instances are addressed. */
export type Nesting = "SINGLE" | "LIST" | "SET" | "MAP";

/** A block inside a block. */
export interface NestedBlock {
  /** Name as Terraform spells it. */
  readonly name: string;
  /** Collection that holds its instances. */
  readonly nesting: Nesting;
  /** Minimum number of instances. */
  readonly minItems: number;
  /** Maximum number of instances; 0 for no limit. */
  readonly maxItems: number;
  /** Schema of one instance. */
  readonly block: Block;
}

/** Attributes and nested blocks of a provider, a resource or a data source. */
export interface Block {
  readonly attributes: readonly Attribute[];
  readonly blocks: readonly NestedBlock[];
  /**
   * Whether an argument that is false, 0 or empty is the same as one that is not set.
   *
   * @default false
   */
  readonly emptyIsNone?: boolean;
}

/** A copy of a block in which `change` has been applied to every attribute, given its dotted path. */
export function mapAttributes(
  block: Block,
  change: (attribute: Attribute, path: string) => Attribute,
  prefix = "",
): Block {
  return {
    attributes: block.attributes.map((attribute) => change(attribute, prefix + attribute.name)),
    blocks: block.blocks.map((nested) => ({
      ...nested,
      block: mapAttributes(nested.block, change, `${prefix}${nested.name}.`),
    })),
  };
}
