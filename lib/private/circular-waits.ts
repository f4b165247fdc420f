import {
  Aspects,
  DefaultTokenResolver,
  StringConcat,
  type TerraformElement,
  type TerraformResource,
  TerraformStack,
  Tokenization,
} from "cdktf";
import { elementsByAddress, elementsIn } from "./references";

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
  // cdktf creates outputs for other stacks only while it is `preparing`.
  const resolve = (value: unknown): unknown =>
    Tokenization.resolve(value, { scope, resolver, preparing: false });
  const byAddress = elementsByAddress(scope);
  const namedIn = (value: unknown): TerraformElement[] =>
    elementsIn(JSON.stringify(resolve(value)), byAddress);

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
