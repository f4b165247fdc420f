import type { Change, Settings } from "../rules";
import type { Block } from "../schema";
import { type Fields, isFields, UNKNOWN, type Value } from "../value";

/** Plans the region and the complete tags of every type that has these attributes. A `tags_all` of the user has no effect. */
export function completeAwsPlan(block: Block, { config, planned }: Change, settings: Settings): void {
  const has = (attribute: string) => block.attributes.some(({ name }) => name === attribute);
  if (has("region") && (config.region ?? null) === null) planned.region = settings.region;
  if (has("tags_all")) planned.tags_all = allTags(settings.defaultTags, planned.tags ?? null);
}

/**
 * The provider's `default_tags`, overridden by the tags of the resource.
 *
 * @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs#default_tags-configuration-block
 */
function allTags(defaults: Value, own: Value): Value {
  if (defaults === UNKNOWN || own === UNKNOWN) return UNKNOWN;
  const merged: Fields = { ...(isFields(defaults) ? defaults : {}), ...(isFields(own) ? own : {}) };
  return Object.fromEntries(Object.entries(merged).filter(([, value]) => value !== null));
}
