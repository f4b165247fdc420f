import { type OutlinedService } from "../../lib/compose/service-outline";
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

/** The services in the Compose files of a stack, also those of other profiles. */
export function composeServices(template: Template): OutlinedService[] {
  return Object.values((template["//"]?.mesos_compose ?? {}) as Record<string, OutlinedService[]>).flat();
}
