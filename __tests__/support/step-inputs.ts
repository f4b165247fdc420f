import { Testing, type TerraformStack } from "cdktf";
import type { StepInputs, StepName } from "../../lib/contracts/step-inputs";
import { allResourcesOf, stepInput, type Template } from "../../tools/stacks/template";

/** The inputs of all steps with one of these names, in the order of their resources. */
export function inputsIn<Name extends StepName>(
  stack: TerraformStack | Template,
  ...names: Name[]
): StepInputs[Name][] {
  const template = "node" in stack ? (JSON.parse(Testing.synth(stack as TerraformStack)) as Template) : stack;
  return allResourcesOf(template).flatMap(({ args }) => stepInput(args, ...names) ?? []);
}
