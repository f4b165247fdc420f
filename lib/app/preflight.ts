import type { TerraformResource, TerraformStack } from "cdktf";
import { waitFor } from "../mesos/ssh/private-key";
import { localStep } from "../mesos/ssh/step";
import { TerraformData } from "../private/terraform-data";
import { withMetadata } from "../private/with-metadata";

/**
 * Creates a resource that checks the private key file before Terraform creates anything else of the stack.
 *
 * The validation of the variable checks the text of the key, but Terraform's functions cannot see the permissions of the file
 * and the kind of key. `MesosCluster` makes the same check for itself and its network, but not for other resources of the
 * stack. Call this last in the constructor of a stack.
 *
 * @param settingsCheck resource that comes before this check, so that a plan of any resource includes it
 */
export function checkPrivateKeyFirst(
  stack: TerraformStack,
  privateKeyFile: string,
  settingsCheck: TerraformResource,
): TerraformData {
  const check = new TerraformData(stack, "Preflight", {
    triggersReplace: { private_key_file: privateKeyFile },
    dependsOn: [settingsCheck],
    provisioners: [localStep(stack, "check-private-key", { file: privateKeyFile })],
  });
  waitFor(
    check,
    stack.node.children.filter((child) => child !== settingsCheck),
  );
  return withMetadata(check, () => ({ keyFiles: [privateKeyFile] }));
}
