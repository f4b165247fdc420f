import type { OutlinedService } from "../../lib/compose/service-outline";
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

/** Makes a function that adds the path of its construct to the first address in a line of Terraform's output, as cdktf does. */
export function withConstructPaths(template: Template): (line: string) => string {
  const paths = constructPaths(template);
  return (line) =>
    line.replace(/\b[a-z][a-z0-9_]*\.[\w-]+/, (address) =>
      paths.has(address) ? `${address} (${paths.get(address)})` : address,
    );
}

/** The path of each resource's construct below its stack, by the resource's address. With a scope, only those below that path. */
export function constructPaths(template: Template, scope?: string): Map<string, string> {
  return new Map(
    allResourcesOf(template).flatMap(({ address, args }) => {
      const path = pathOf(args);
      const start = scope === undefined ? (path?.match(/^[^/]*\//)?.[0] ?? "") : `${scope}/`;
      return path?.startsWith(start) ? [[address, path.slice(start.length)] as const] : [];
    }),
  );
}

/** The path of a resource's construct. */
export function pathOf(args: Block): string | undefined {
  return (args["//"] as { metadata?: { path?: string } } | undefined)?.metadata?.path;
}
