import { Testing, type TerraformStack } from "cdktf";
import type { ProvisionerInputs, ProvisionerName } from "../../lib/contracts/provisioner-inputs";
import type { TaskSpec } from "../../lib/contracts/task-spec";
import { allResourcesOf, provisionerInput, type Template } from "../../client/stacks/template";

/** The inputs of all steps with one of these names, in the order of their resources. */
export function inputsIn<Name extends ProvisionerName>(
  stack: TerraformStack | Template,
  ...names: Name[]
): ProvisionerInputs[Name][] {
  const template = "node" in stack ? (JSON.parse(Testing.synth(stack as TerraformStack)) as Template) : stack;
  return allResourcesOf(template).flatMap(({ args }) => provisionerInput(args, ...names) ?? []);
}

/** The specs of the services of a stack. Terraform's values in them must be within texts. */
export function serviceSpecs(stack: TerraformStack | Template): TaskSpec[] {
  return inputsIn(stack, "install-service").map(({ spec }) => JSON.parse(spec.join("")) as TaskSpec);
}
