import { counterpart } from "../../simulation/aws/provider/plan";
import type { Block, NestedBlock } from "../../simulation/aws/provider/schema";
import { type Fields, instancesOf, isFields, isList, type Value } from "../../simulation/aws/provider/value";

/**
 * The existing object, into which the configuration is merged as Terraform does before it asks a provider for a plan.
 *
 * @see https://github.com/hashicorp/terraform/blob/main/internal/plans/objchange/objchange.go `ProposedNew`
 */
export function proposedState(block: Block, prior: Fields | null, config: Fields): Fields {
  const attributes = block.attributes.map(({ name, computed }) => {
    const written = config[name] ?? null;
    return [name, computed && written === null ? (prior?.[name] ?? null) : written] as const;
  });
  const blocks = block.blocks.map(
    (nested) => [nested.name, proposedBlocks(nested, prior?.[nested.name], config[nested.name])] as const,
  );
  return Object.fromEntries([...attributes, ...blocks]);
}

function proposedBlocks(nested: NestedBlock, prior: Value | undefined, config: Value | undefined): Value {
  const before = instancesOf(nested, prior);
  if (isList(config)) {
    return config.map((item, at) =>
      isFields(item) ? proposedState(nested.block, counterpart(nested, item, at, before), item) : item,
    );
  }
  return isFields(config) ? proposedState(nested.block, before[0] ?? null, config) : (config ?? null);
}
