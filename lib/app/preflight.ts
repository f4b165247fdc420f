import type { TerraformResource, TerraformStack } from "cdktf";
import { waitFor } from "../ssh/private-key";
import { localProvisioner } from "../ssh/provisioner";
import { TerraformData } from "../private/terraform-data";
import { withMetadata } from "../private/with-metadata";

/**
 * Creates a resource that checks the private key file before Terraform creates anything else of the stack.
 *
 * The validation of the variable checks the text of the key, but Terraform's functions cannot see the permissions of the file
 * and the kind of key. `MesosCluster` makes the same check for itself and its network, but not for other resources of the
 * stack. Call this last in the constructor of a stack.
 *
 * @param variables an empty `registry_auth` among them stops the plan, because the agents would lose their logins
 * @param settingsCheck resource that comes before this check, so that a plan of any resource includes it
 */
export function checkPrivateKeyFirst(
  stack: TerraformStack,
  { privateKeyFile, registryAuth }: { readonly privateKeyFile: string; readonly registryAuth?: string },
  settingsCheck: TerraformResource,
): TerraformData {
  const check = new TerraformData(stack, "Preflight", {
    triggersReplace: { private_key_file: privateKeyFile },
    dependsOn: [settingsCheck],
    provisioners: [localProvisioner(stack, "check-private-key", { file: privateKeyFile })],
  });
  if (registryAuth !== undefined)
    check.addOverride("lifecycle.precondition", [
      {
        condition: '${var.registry_auth != ""}',
        error_message:
          "The variable registry_auth is empty. Set TF_VAR_registry_auth, or remove the setting registryAuthVersion to pull without a login.",
      },
    ]);
  waitFor(
    check,
    stack.node.children.filter((child) => child !== settingsCheck),
  );
  return withMetadata(check, () => ({ keyFiles: [privateKeyFile] }));
}
