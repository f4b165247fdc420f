import { SECRET_ERROR } from "../../../lib/contracts/terraform-names";
import type { Change } from "../../deploy/summary/changes";
import { progress } from "../../../client/terminal/print";
import { TerraformFailure } from "../../../client/terraform/run-terraform";
import type { StackRunner } from "../../../client/terraform/stack-runner";

const NO_SECRET = new RegExp(`^\\W*${SECRET_ERROR} `, "m");

/**
 * Lets a cluster get new passwords if its state has outlived its secret, as in a remote backend. Call it only if all hosts are blank.
 * Terraform would refuse every plan, and no master could give the secret back or take part in `change-passwords`.
 *
 * @param state the cluster's resources
 */
export async function forgetLostSecret(
  runner: StackRunner,
  state: readonly Change[],
  signal: AbortSignal,
): Promise<void> {
  const record = state.find(({ name }) => name.endsWith("/Join/KeyLayout"));
  if (record === undefined) return;
  try {
    await runner.plan(false, signal, [record.address]);
  } catch (error) {
    if (!(error instanceof TerraformFailure && NO_SECRET.test(error.message))) throw error;
    progress("the cluster's secret is lost too, so Mesos gets new passwords");
    await runner.read("state", "rm", record.address);
  }
}
