import { keepValue } from "../../private/kept-value";
import type { TerraformData } from "../../private/terraform-data";
import { machineImageOf } from "../settings/machine-system";

/**
 * Stops a plan with another `aws_region`, which would replace the whole cluster. The cluster refuses that too, but the
 * record of the settings comes before everything else: after a long plan, `cdktf deploy` can lose the error.
 */
export function keepRegion(record: TerraformData): void {
  const refusal = (live: string) =>
    `The cluster is in ${live}, but aws_region is \${var.aws_region}, and a live cluster cannot move. Set aws_region to ` +
    `${live} again. For a cluster in another region, use a Terraform workspace or a copy of the project.`;
  keepValue(record, "awsRegion", "var.aws_region", refusal);
}

/**
 * Stops a plan that changes `machineSystem` from Ubuntu to Debian, or back. Their images have different users, and a deploy logs in to
 * all machines as one user. Another version of the same distribution passes.
 */
export function keepSshUser(record: TerraformData, system: string): void {
  const { sshUser } = machineImageOf(system);
  const refusal = (live: string) =>
    `machineSystem is ${system}, whose SSH user is ${sshUser}, but the machines of the cluster have the user ${live}. ` +
    "A live cluster can move to another version, but not between Ubuntu and Debian. Undo the change, or create a second cluster.";
  keepValue(record, "sshUser", `"${sshUser}"`, refusal);
}
