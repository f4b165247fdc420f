import { allResourcesOf, type Template } from "../../../client/stacks/template";

/** For each resource, data source and local value, those that it refers to or waits for. */
export type Dependencies = ReadonlyMap<string, readonly string[]>;

/** An address without its key. */
export const blockOf = (address: string): string => address.replace(/\[.*/s, "");

/** Reads them from the text of a stack. */
export function dependenciesOf(template: Template): Dependencies {
  const blocks = new Map<string, unknown>([
    ...allResourcesOf(template).map(({ address, args }) => [address, args] as const),
    ...allResourcesOf({ resource: template.data }).map(
      ({ address, args }) => [`data.${address}`, args] as const,
    ),
    ...Object.entries(template.locals ?? {}).map(([name, value]) => [`local.${name}`, value] as const),
  ]);
  const named = (block: unknown) => new Set(JSON.stringify(block).match(/\b(?:data\.)?\w+\.[\w-]+/g));
  return new Map(
    [...blocks].map(([address, block]) => [address, [...named(block)].filter((one) => blocks.has(one))]),
  );
}

/** These addresses, and all that they need, directly or not. */
export function withNeeds(dependencies: Dependencies, addresses: Iterable<string>): Set<string> {
  const all = new Set(addresses);
  // The loop also visits what it adds.
  for (const address of all) for (const needed of dependencies.get(address) ?? []) all.add(needed);
  return all;
}

/** These addresses, and all that need them. */
export function withDependents(dependencies: Dependencies, addresses: Iterable<string>): Set<string> {
  const reversed = new Map([...dependencies.keys()].map((address) => [address, [] as string[]]));
  for (const [address, needs] of dependencies)
    for (const needed of needs) reversed.get(needed)?.push(address);
  return withNeeds(reversed, addresses);
}
