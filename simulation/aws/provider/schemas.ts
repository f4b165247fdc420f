import type { Bindings } from "./bindings";
import { deriveProviderSchema, deriveSchema } from "./derive-schema";
import type { ProviderDefinition } from "./provider-definition";
import { type Block, mapAttributes } from "./schema";

/** Schemas of one provider, each derived at its first use. */
export class Schemas {
  private readonly derived = new Map<string, Block>();

  constructor(
    private readonly bindings: Bindings,
    private readonly definition: ProviderDefinition,
  ) {}

  /** Schema of the provider's configuration. */
  provider(): Block {
    return this.remember("provider", () => deriveProviderSchema(this.bindings.source("provider", "")));
  }

  /**
   * Schema of a resource.
   *
   * An attribute with a default is marked as computed, because only then may a provider plan a value that the user did not set.
   *
   * Types made with the older SDK for providers have an optional id, which the provider refuses nevertheless. They cannot tell an
   * empty value from none.
   */
  resource(type: string): Block {
    return this.remember(`resource ${type}`, () => {
      const { defaults = {}, kept = [] } = this.definition.rules(type);
      const block = deriveSchema(this.bindings.source("resource", type));
      const changed = mapAttributes(block, (attribute, path) => ({
        ...attribute,
        computed: attribute.computed || path in defaults || kept.includes(path),
        optional: attribute.optional && path !== "id",
      }));
      return {
        ...changed,
        emptyIsNone: block.attributes.some(({ name, optional }) => name === "id" && optional),
      };
    });
  }

  /** Schema of a data source. */
  data(type: string): Block {
    return this.remember(`data ${type}`, () => deriveSchema(this.bindings.source("data", type)));
  }

  /** Those of the given types that this provider has. */
  known(kind: "resource" | "data", types: Iterable<string>): string[] {
    const prefix = `${this.definition.name}_`;
    return [...types].filter((type) => type.startsWith(prefix) && this.bindings.has(kind, type));
  }

  /** Names of all types of a kind. */
  all(kind: "resource" | "data"): string[] {
    return this.bindings.types(kind);
  }

  private remember(key: string, derive: () => Block): Block {
    const block = this.derived.get(key) ?? derive();
    this.derived.set(key, block);
    return block;
  }
}
