import type { TerraformStack } from "cdktf";
import { keepValue } from "../../private/kept-value";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";

/**
 * Stops a plan with another `aws_region`, which would replace the whole cluster. The cluster refuses that too, but the
 * record of the settings comes before everything else.
 *
 * @param _stack unused; programs of earlier releases give it
 * @param deployed region in a local state, if there is one. The record is checked for it before anything else is planned: after a long
 * plan, `cdktf deploy` can lose the error.
 */
export function keepRegion(
  _stack: TerraformStack,
  record: TerraformData,
  deployed: string | undefined,
): void {
  keepValue(record, "awsRegion", "var.aws_region", movedTo);
  if (deployed !== undefined) {
    const live = terraformLiteral(deployed);
    const condition = `\${var.aws_region == ${JSON.stringify(live)}}`;
    const { precondition = [], ...lifecycle } = record.lifecycle ?? {};
    record.lifecycle = {
      ...lifecycle,
      precondition: [...precondition, { condition, errorMessage: movedTo(live) }],
    };
  }
}

/** Error message for a cluster in another region than `aws_region`. */
function movedTo(live: string): string {
  return (
    `The cluster is in ${live}, but aws_region is \${var.aws_region}, and a live cluster cannot move. Set aws_region to ` +
    `${live} again. For a cluster in another region, use a Terraform workspace or a copy of the project.`
  );
}
