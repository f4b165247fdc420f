/** Constructs that several others share, and that the first of them creates. */
import { TerraformLocal, TerraformStack, TerraformVariable, type TerraformVariableConfig } from "cdktf";
import type { IConstruct } from "constructs";

/** The child with an id. */
export function childOf<Child extends IConstruct>(
  { node }: IConstruct,
  id: string,
  create: (id: string) => Child,
): Child {
  return (node.tryFindChild(id) as Child | undefined) ?? create(id);
}

/** The local value with an id. Each call sets its expression. */
export function localOf(scope: IConstruct, id: string, expression: unknown): TerraformLocal {
  const local = childOf(scope, id, () => new TerraformLocal(scope, id, expression));
  local.expression = expression;
  return local;
}

/**
 * A value for a data source that is read in the plan, also if the resource with the value changes, as by a new tag.
 *
 * @see https://developer.hashicorp.com/terraform/language/v1.10.x/data-sources#data-resource-dependencies
 */
export function readInPlan(scope: IConstruct, id: string, value: string): string {
  return localOf(scope, id, value).asString;
}

/** A variable for a text that only some commands set. */
export const OPTIONAL_TEXT = { type: "string", default: "", nullable: false } as const;

/** The variable with exactly this name in the stack of a construct. A sensitive one is also ephemeral. */
export function stackVariable(
  scope: IConstruct,
  name: string,
  config: TerraformVariableConfig,
): TerraformVariable {
  const stack = TerraformStack.of(scope);
  return childOf(stack, name, () => {
    const variable = new TerraformVariable(stack, name, config);
    variable.overrideLogicalId(name);
    if (config.sensitive) variable.addOverride("ephemeral", true);
    return variable;
  });
}
