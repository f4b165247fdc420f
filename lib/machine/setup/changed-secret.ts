/**
 * The secrets that the command `change-passwords` creates. They need no property, so the command works with every program.
 *
 * One variable lists all of them, and the state of each cluster picks its own by a checksum. So clusters and workspaces can share a file
 * of variables, and saving a secret changes no live cluster. The checksum has 32 bits of the hash of 256 random ones, and reveals nothing.
 */
import { dependable, TerraformLocal } from "cdktf";
import { CHECKSUMS, SECRETS } from "../../contracts/terraform-names";
import type { TerraformData } from "../../private/terraform-data";
import { addCheck, ignoreChanges } from "../../private/preserved-value";
import { stackVariable, OPTIONAL_TEXT } from "../../private/shared-children";
import { ERROR_CODES } from "../../contracts/condition-marks";

/** The first fix for a missing secret, if the masters keep it. */
export const FETCH_ADVICE =
  "Run npx cdktf-mesos deploy, which fetches the secret from the masters. If they do not have it: ";

/**
 * Terraform expression for the secret that `change-passwords` has given a cluster; empty if it has given none. A plan without that
 * secret is refused, because it could send the old passwords to machines. A destroy does not need it.
 *
 * @param record resource that keeps the checksum, which the command replaces
 * @param fetched gives the expression for the secret that was fetched from the masters
 */
export function changedSecret(
  record: TerraformData,
  clusterName: string,
  fetched: (record: string) => string,
): string {
  const secrets = "Secrets that cdktf-mesos change-passwords has created";
  stackVariable(record, SECRETS, { ...OPTIONAL_TEXT, sensitive: true, description: secrets });
  const description =
    "Set by cdktf-mesos change-passwords: which secret a cluster gets if it is created again";
  stackVariable(record, CHECKSUMS, { ...OPTIONAL_TEXT, description });
  const own = `regexall("(?:^| )${clusterName}:([0-9a-f]{8})", var.${CHECKSUMS})`;
  record.addOverride("triggers_replace", `\${try(reverse(${own})[0][0], null)}`);
  ignoreChanges(record, "triggers_replace");
  const errorMessage =
    `The passwords of the cluster ${clusterName} were changed, and Terraform was not given the new secret. ${FETCH_ADVICE}` +
    `Copy the lines ${SECRETS} ` +
    `and ${CHECKSUMS} of secrets.auto.tfvars from the computer that changed them into that file here, or set TF_VAR_${SECRETS} if ` +
    `the file has no such line. If the secret is lost, run npx cdktf-mesos change-passwords.\n\n${ERROR_CODES.wrongSecret}`;
  addCheck(
    record,
    "postcondition",
    `self.triggers_replace == null || ${secretOf("self", fetched)} != ""`,
    errorMessage,
  );
  return new TerraformLocal(record, "Secret", `\${${secretOf(dependable(record), fetched)}}`).asString;
}

function secretOf(record: string, fetched: (record: string) => string): string {
  const texts = `join(" ", [var.${SECRETS}, ${fetched(record)}])`;
  const all = `distinct(regexall("[0-9a-f]{64}", ${texts}))`;
  return `join("", [for secret in ${all} : secret if substr(sha256(secret), 0, 8) == ${record}.triggers_replace])`;
}
