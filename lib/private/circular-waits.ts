import {
  Aspects,
  DefaultTokenResolver,
  dependable,
  type ITerraformDependable,
  StringConcat,
  type TerraformElement,
  type TerraformResource,
  TerraformStack,
  Tokenization,
} from "cdktf";
import { elementsByAddress, elementsIn } from "./references";

/** A pattern for addresses, or a function that lists dependencies once the program is complete. */
type Optional = RegExp | (() => readonly ITerraformDependable[]);

const watched = new WeakMap<TerraformResource, Optional[]>();

/**
 * Once the program is complete, removes the entries of a resource's `depends_on` that themselves wait for that resource. Terraform would
 * refuse them as a cycle.
 *
 * @param optional the entries that may be removed
 */
export function dropCircularWaits(resource: TerraformResource, optional: Optional): void {
  if (!watched.has(resource))
    Aspects.of(resource).add({ visit: () => drop(resource, watched.get(resource) ?? []) });
  watched.set(resource, [...new Set([...(watched.get(resource) ?? []), optional])]);
}

function drop(resource: TerraformResource, optional: readonly Optional[]): void {
  const patterns = optional.filter((one) => one instanceof RegExp);
  const listed = optional.flatMap((one) => (one instanceof RegExp ? [] : one()));
  if (patterns.length + listed.length === 0) return;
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
  const addresses = new Set(listed.map((one) => resolve(dependable(one))));
  const isOptional = (address: string) => addresses.has(address) || patterns.some((one) => one.test(address));
  resource.dependsOn = resource.dependsOn?.filter(
    (entry) => !isOptional(String(resolve(entry))) || !isCircular(entry),
  );
}
