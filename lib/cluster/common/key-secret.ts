/**
 * Keeps the secret that is derived from a cluster's first SSH key, so that another key changes no password.
 *
 * The first apply saves it in the project, and the state gets 32 bits of its hash. A clone without the file needs only the first key.
 */
import { dependable, TerraformLocal } from "cdktf";
import { TerraformData } from "../../private/terraform-data";
import { clusterSecret } from "../../machine/setup/machine-secrets";
import { inLayout } from "../../ssh/key-text";
import { localProvisioner, provisionerCondition } from "../../ssh/provisioner";
import { keyIn } from "../../ssh/private-key";
import { COPY_ADVICE, givenSecret, NEW_PASSWORDS, secretFile } from "./secret-files";
import { ERROR_CODES } from "../../contracts/condition-marks";

/** The SSH key of a deploy. */
export interface DeployKey {
  /** Expression for the text of its file, which a plan knows. */
  readonly file: string;
  /** From `keyText`. */
  readonly text: string;
  /** Condition: the cluster's passwords have another source. */
  readonly isUnused: string;
}

/**
 * Expression, in Terraform's language, for the saved secret; empty if this clone lacks it. Its plans are then refused with any key but
 * the first.
 *
 * @param record resource of `keyText`
 */
export function savedKeySecret(record: TerraformData, clusterName: string, key: DeployKey): string {
  const derived = `sha256(join("", [${inLayout("key", dependable(record))}, "${clusterName}"]))`;
  // Without a key, a plan that creates the record knows the result too.
  const ofKey = `[for key in [try(${key.file}, "")] : can(${keyIn("key")}) ? try(${checksum(derived)}, "") : ""][0]`;
  const current = `local.${new TerraformLocal(record, "Checksum", `\${${ofKey}}`).friendlyUniqueId}`;
  const saved = (owner: string) => {
    const fits = `${checksum("secret")} == ${owner}.triggers_replace`;
    return givenSecret(secretFile(record, clusterName, owner), fits);
  };
  const hasSource = `self.triggers_replace == "" ? false : (${current} == self.triggers_replace || ${saved("self")} != "")`;
  const errorMessage =
    `The passwords of the cluster ${clusterName} are derived from the private key file of its first deploy, and this deploy has another key, or one ` +
    `that it cannot read. Use the original key file, or copy ${COPY_ADVICE}. "Change the SSH key" in docs/operations.md ` +
    `shows how to compute that from the original key. If both are lost, ${NEW_PASSWORDS}.\n\n${ERROR_CODES.wrongSecret}`;
  const resource = new TerraformData(record, "KeySecret", {
    lifecycle: {
      ignoreChanges: ["triggers_replace"],
      postcondition: [{ condition: `\${${key.isUnused} || (${hasSource})}`, errorMessage }],
    },
    provisioners: [
      localProvisioner(record, "save-secret", {
        file: secretFile(record, clusterName, "self"),
        isNeeded: provisionerCondition(`!(${key.isUnused}) && self.triggers_replace != ""`),
        secret: clusterSecret({ clusterName, keyText: key.text }),
      }),
    ],
  });
  resource.addOverride("triggers_replace", `\${${current}}`);
  return saved(dependable(resource));
}

function checksum(secret: string): string {
  return `substr(sha256(join(":", ["checksum", ${secret}])), 0, 8)`;
}
