/** Gives constructs the `fqn` with which cdktf writes them into `depends_on`. */
import {
  type ITerraformDependable,
  Lazy,
  TerraformLocal,
  type TerraformResource,
  TerraformStack,
} from "cdktf";
import type { IConstruct } from "constructs";

/** The resources that exist once a construct has done its part of a deploy. */
const finishing = new WeakMap<IConstruct, TerraformResource>();

/** Records the resource for which the dependents of a construct wait. */
export function finishesWith(scope: IConstruct, resource: TerraformResource): void {
  finishing.set(scope, resource);
}

/** The `fqn` of a construct that stands for a resource, by default the recorded one. */
export function fqnOf(
  scope: IConstruct,
  resource: ITerraformDependable | undefined = finishing.get(scope),
): string {
  const { terraformResourceType, friendlyUniqueId } = resource as TerraformResource;
  return inDependsOn(scope, `${terraformResourceType}.${friendlyUniqueId}`);
}

/**
 * The `fqn` of a construct that stands for all those that it contains so far. An entry of `depends_on` is a single address, and a local
 * value adds nothing to plans and states.
 */
export function fqnOfAll(scope: IConstruct): string {
  const ids = scope.node.findAll().flatMap((one) => finishing.get(one)?.getStringAttribute("id") ?? []);
  return inDependsOn(scope, `local.${new TerraformLocal(scope, "All tasks", ids).friendlyUniqueId}`);
}

/** Terraform cannot wait for an address of another stack. So there the entry is left out, and that stack is deployed after this one. */
function inDependsOn(owner: IConstruct, address: string): string {
  return Lazy.stringValue({
    produce: ({ scope }) => {
      const [own, user] = [TerraformStack.of(owner), TerraformStack.of(scope)];
      if (own === user) return address;
      user.addDependency(own);
      return undefined;
    },
  });
}
