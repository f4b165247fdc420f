import { App, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { ValidationError } from "../errors";

/** Whether the program of a construct is synthesized as HCL. */
export function isHcl({ node: { root } }: IConstruct): boolean {
  return App.isApp(root) && root.hclOutput;
}

/**
 * Stops a synth in HCL before it writes the stack of a construct that cdktf 0.21 cannot render. A leftover `cdk.tf` would also break later
 * deploys. This is no validation, so that `Testing.synthHcl`, whose text never reaches Terraform, still works.
 *
 * @see https://github.com/hashicorp/terraform-cdk/blob/v0.21.0/packages/cdktf/lib/hcl/render.ts
 */
export function refuseHcl(scope: IConstruct): void {
  if (!isHcl(scope)) return;
  const stack = TerraformStack.of(scope);
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize(session) {
      if (!session.manifest.hclOutput) return synthesizer.synthesize(session);
      throw new ValidationError(
        stack,
        "a stack that uses cdktf-mesos must be synthesized as JSON, got HCL, which cdktf renders wrongly: it leaves quotes and " +
          "line breaks unescaped, and writes preconditions as arguments; leave out --hcl, SYNTH_HCL_OUTPUT and the App's 'hclOutput'",
      );
    },
  };
}
