import {
  Aspects,
  DefaultTokenResolver,
  StringConcat,
  TerraformDataSource,
  TerraformElement,
  TerraformLocal,
  TerraformModule,
  TerraformResource,
  TerraformStack,
  Tokenization,
} from "cdktf";

/** The address of a resource, data source, module or local value. */
const ADDRESS = /\b(?:data\.)?\w+\.[\w-]+/g;

const watched = new WeakSet<TerraformResource>();

/**
 * Once the program is complete, removes the entries of a resource's `depends_on` that themselves wait for that resource. Terraform would
 * refuse them as a cycle.
 *
 * @param optional matches the addresses that may be removed
 */
export function dropCircularWaits(resource: TerraformResource, optional: RegExp): void {
  if (watched.has(resource)) return;
  watched.add(resource);
  Aspects.of(resource).add({ visit: () => drop(resource, optional) });
}

function drop(resource: TerraformResource, optional: RegExp): void {
  const scope = TerraformStack.of(resource);
  const resolver = new DefaultTokenResolver(new StringConcat());
  const resolve = (value: unknown): unknown => Tokenization.resolve(value, { scope, resolver });
  const elements = scope.node.findAll().filter((one) => TerraformElement.isTerraformElement(one));
  const byAddress = new Map(elements.map((one) => [addressOf(one), one]));
  const namedIn = (value: unknown) =>
    [...JSON.stringify(resolve(value)).matchAll(ADDRESS)].flatMap(
      ([address]) => byAddress.get(address) ?? [],
    );

  // Most entries lead to the same elements, which are slow to resolve.
  const references = new Map<TerraformElement, TerraformElement[]>();
  const isCircular = (entry: string): boolean => {
    const needed = new Set(namedIn(entry));
    // The loop also visits what it adds.
    for (const element of needed) {
      if (element === resource) return true;
      const named = references.get(element) ?? namedIn(element.toTerraform());
      references.set(element, named);
      for (const next of named) needed.add(next);
    }
    return false;
  };
  resource.dependsOn = resource.dependsOn?.filter(
    (entry) => !optional.test(String(resolve(entry))) || !isCircular(entry),
  );
}

function addressOf(one: TerraformElement): string | undefined {
  if (one instanceof TerraformResource) return `${one.terraformResourceType}.${one.friendlyUniqueId}`;
  if (one instanceof TerraformDataSource) return `data.${one.terraformResourceType}.${one.friendlyUniqueId}`;
  if (one instanceof TerraformModule) return `module.${one.friendlyUniqueId}`;
  return one instanceof TerraformLocal ? `local.${one.friendlyUniqueId}` : undefined;
}
