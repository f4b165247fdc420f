import { type ITerraformDependable, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";

/**
 * Returns the dependencies that a resource of this stack can name in `depends_on`.
 *
 * Terraform cannot refer to resources of other stacks. For those, this stack depends on the whole other stack: cdktf deploys
 * it after the other one, and destroys it before.
 */
export function ownDependencies(
  scope: Construct,
  dependencies: readonly ITerraformDependable[],
): ITerraformDependable[] {
  const stack = TerraformStack.of(scope);
  return dependencies.filter((dependency) => {
    const other = Construct.isConstruct(dependency) ? TerraformStack.of(dependency) : stack;
    if (other !== stack) stack.addDependency(other);
    return other === stack;
  });
}

/**
 * The same for the property `dependsOn`.
 *
 * @throws ValidationError for an entry that Terraform cannot wait for
 */
export function givenDependencies(scope: Construct, dependsOn: unknown): ITerraformDependable[] {
  // An entry may be a list itself, as in `[cluster.ready]`.
  const entries: unknown[] = [dependsOn ?? []].flat(2);
  if (!entries.every(isDependable)) {
    const wrong = entries.find((entry) => !isDependable(entry));
    const got = Construct.isConstruct(wrong) ? wrong.node.path : `a value of type ${typeof wrong}`;
    throw new ValidationError(
      scope,
      `'dependsOn' must list resources, data sources, modules, tasks, jobs, applications or clusters, got ${got}; ` +
        "list the resources in it, or give the name of a task to 'startAfterTasks'",
    );
  }
  return ownDependencies(scope, entries);
}

function isDependable(entry: unknown): entry is ITerraformDependable {
  return typeof (entry as Partial<ITerraformDependable> | undefined)?.fqn === "string";
}
