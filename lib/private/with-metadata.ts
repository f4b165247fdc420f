import { Lazy, type TerraformResource } from "cdktf";
import { METADATA_KEY, type ResourceMetadata } from "../contracts/resource-metadata";

const producers = new WeakMap<TerraformResource, (() => ResourceMetadata)[]>();

/**
 * Adds to the description of a resource for the commands, and returns the resource.
 *
 * @param produce called during the synth, when all tasks are declared
 */
export function withMetadata<T extends TerraformResource>(resource: T, produce: () => ResourceMetadata): T {
  const all = [...(producers.get(resource) ?? []), produce];
  producers.set(resource, all);
  const merged = () => all.reduce((metadata, more) => ({ ...metadata, ...more() }), {});
  resource.addOverride(`//.${METADATA_KEY}`, Lazy.anyValue({ produce: merged }));
  return resource;
}
