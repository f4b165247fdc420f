import { keepValue } from "../../private/kept-value";
import type { TerraformData } from "../../private/terraform-data";
import { machineImageOf } from "../settings/machine-system";
import type { DeployedCluster } from "./deployed-settings";

/**
 * Stops a plan that changes `machineSystem` from Ubuntu to Debian, or back. Their images have different users, and a deploy logs in to
 * all machines as one user. Another version of the same distribution passes.
 *
 * @param record record of the settings
 * @param live the cluster in a local state. Earlier releases recorded no user, so only that shows that they have used Ubuntu's.
 */
export function keepSshUser(record: TerraformData, system: string, live: DeployedCluster): void {
  const { sshUser } = machineImageOf(system);
  const refusal = (deployed: string) =>
    `machineSystem is ${system}, whose SSH user is ${sshUser}, but the machines of the cluster have the user ${deployed}. ` +
    "A live cluster can move to another version, but not between Ubuntu and Debian. Undo the change, or create a second cluster.";
  keepValue(record, "sshUser", `"${sshUser}"`, refusal);
  if (live.region === undefined || live.recorded.machineSystem !== undefined) return;
  const deployed = machineImageOf().sshUser;
  if (deployed === sshUser) return;
  const { precondition = [], ...lifecycle } = record.lifecycle ?? {};
  const check = { condition: `\${var.machine_system != "${system}"}`, errorMessage: refusal(deployed) };
  record.lifecycle = { ...lifecycle, precondition: [...precondition, check] };
}
