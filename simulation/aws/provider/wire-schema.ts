import type { Block } from "./schema";

/** A schema in the protocol's format. */
export interface WireSchema {
  readonly version: number;
  readonly block: object;
}

/** Converts the schema of a block to the protocol's format. */
export function wireSchema(block: Block): WireSchema {
  return { version: 0, block: wireBlock(block) };
}

function wireBlock(block: Block): object {
  return {
    attributes: block.attributes.map(({ writeOnly, ...attribute }) => ({
      ...attribute,
      write_only: writeOnly,
      type: Buffer.from(JSON.stringify(attribute.type)),
    })),
    block_types: block.blocks.map((nested) => ({
      type_name: nested.name,
      nesting: nested.nesting,
      min_items: nested.minItems,
      max_items: nested.maxItems,
      block: wireBlock(nested.block),
    })),
  };
}
