import type { TerraformCondition, TerraformResource } from "cdktf";
import type { TerraformData } from "./terraform-data";

/**
 * Records a value in the state, and stops a plan with another one. Terraform checks this before it changes anything, but not when
 * it destroys the stack. A state without the value gets the current value.
 *
 * @param record resource whose input is an object, or nothing
 * @param name key in that object
 * @param value expression for the value, in Terraform's language
 * @param refusal error message; gets an expression for the recorded value
 */
export function preserveValue(
  record: TerraformData,
  name: string,
  value: string,
  refusal: (recorded: string) => string,
): void {
  record.addOverride(`input.${name}`, `\${${value}}`);
  preserveAttribute(record, `input.${name}`, `(${value})`, refusal);
}

/**
 * Preserves an attribute of a live resource, and stops a plan with another value for it. Terraform checks this as `preserveValue` does. A
 * second call for the same attribute adds nothing.
 *
 * @param attribute its name in Terraform
 * @param value expression for the value that it must have, in Terraform's language; in parentheses if it has operators
 * @param refusal error message; gets an expression for the live value. Without it, the plan continues and ignores the other value.
 */
export function preserveAttribute(
  resource: TerraformResource,
  attribute: string,
  value: string,
  refusal?: (live: string) => string,
): void {
  const live = `self.${attribute}`;
  const condition = `${live} == ${value}`;
  if (resource.lifecycle?.postcondition?.some((check) => check.condition === `\${${condition}}`)) return;
  ignoreChanges(resource, attribute);
  if (refusal) addCheck(resource, "postcondition", condition, refusal(`\${${live}}`));
}

/** Preserves the live value of an attribute, whatever the program declares. */
export function ignoreChanges(resource: TerraformResource, attribute: string): void {
  const all = new Set([...(resource.lifecycle?.ignoreChanges ?? []), attribute]);
  resource.lifecycle = { ...resource.lifecycle, ignoreChanges: [...all] };
}

/**
 * Adds a condition to a resource. Terraform checks none in a destroy.
 *
 * @param condition in Terraform's language
 */
export function addCheck(
  resource: Pick<TerraformResource, "lifecycle">,
  kind: "precondition" | "postcondition",
  condition: string,
  errorMessage: string,
): TerraformCondition {
  const check = { condition: `\${${condition}}`, errorMessage };
  resource.lifecycle = { ...resource.lifecycle, [kind]: [...(resource.lifecycle?.[kind] ?? []), check] };
  return check;
}
