import { Lazy, type TerraformResource } from "cdktf";
import { METADATA_KEY, type ResourceMetadata } from "../contracts/resource-metadata";

/**
 * Describes a resource for the commands, and returns it.
 *
 * @param produce called during the synth, when all tasks are declared
 */
export function withMetadata<T extends TerraformResource>(resource: T, produce: () => ResourceMetadata): T {
  resource.addOverride(`//.${METADATA_KEY}`, Lazy.anyValue({ produce }));
  return resource;
}
