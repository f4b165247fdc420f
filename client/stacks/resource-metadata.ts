import { METADATA_KEY, type ResourceMetadata } from "../../lib/contracts/resource-metadata";
import { allResourcesOf, type Block, type Template } from "./template";

/** The metadata of a stack's resources, by their addresses. */
export function metadataOf(template: Template): ReadonlyMap<string, ResourceMetadata> {
  const stated = allResourcesOf(template).flatMap(({ address, args }) => {
    const metadata = (args["//"] as Block | undefined)?.[METADATA_KEY] as ResourceMetadata | undefined;
    return metadata === undefined ? [] : [[address, metadata] as const];
  });
  return new Map(stated);
}
