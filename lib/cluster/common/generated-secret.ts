/**
 * The secret of a cluster whose SSH key Terraform cannot read. The first apply generates it: a synth may not know the key, and cannot tell a
 * new cluster from a lost secret.
 *
 * A secret has 56 random hexadecimal digits, and 8 more of the hash of these and the id of a record in the state. So a plan recognizes the
 * cluster's secret, although the state has nothing that is derived from it.
 */
import { dependable, Fn, type LocalExecProvisioner, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import { markNewCluster } from "../../private/new-cluster-mark";
import type { TerraformData } from "../../private/terraform-data";
import { hadNoKey } from "../../ssh/key-text";
import { localProvisioner, provisionerCondition } from "../../ssh/provisioner";
import { fileText, keyIn } from "../../ssh/private-key";
import { FETCH_ADVICE } from "../../machine/setup/changed-secret";
import type { SecretSource } from "../../machine/setup/machine-secrets";
import { savedKeySecret } from "./key-secret";
import { COPY_ADVICE, givenSecret, NEW_PASSWORDS, secretFile, secretName } from "./secret-files";
import { addCheck } from "../../private/preserved-value";
import { ERROR_CODES } from "../../contracts/condition-marks";

/**
 * Terraform expression for the secret that a cluster has in the project's folder; empty if it has none. A plan is refused if the source
 * of a live cluster's passwords is gone, be it that secret or the key. A destroy needs neither.
 *
 * @param record resource of `keyText`, after `changedSecret` has got it
 * @param check resource that checks the private key
 * @param oldest resource without triggers that every state of this kind of cluster has; none if every state has the record
 * @param fetched from `fetchedSecret`, if the masters keep the secret
 */
export function generatedSecret(
  record: TerraformData,
  check: TerraformData,
  { clusterName, clusterSecret, keyText }: Pick<SecretSource, "clusterName" | "clusterSecret" | "keyText">,
  oldest?: TerraformData,
  fetched?: (record: string) => string,
): string {
  const address = dependable(record);
  const hasOther = hasOtherSecret(record, clusterSecret);
  const [orFetched, advice] = fetched ? [` || ${fetched("self")} != ""`, FETCH_ADVICE] : ["", ""];
  const isNeeded = `(${hadNoKey("self")} && !${hasOther("self")})`;
  const mayGenerate = oldest === undefined ? "true" : markNewCluster(oldest).isMarked;
  // Not &&, whose result is unknown in a plan that creates the record.
  const needsNoKey = (at: string) => `(${mayGenerate} ? ${hadNoKey(at)} : false) || ${hasOther(at)}`;
  const keyFile = (at: string) => keyFileText(dependable(check), oldest ? dependable(oldest) : at);
  const generatedAt = (at: string) => secretOf(at, secretFile(record, clusterName, at));
  record.provisioners = generation(record, clusterName, `${mayGenerate} && ${isNeeded}`);
  addCheck(
    record,
    "postcondition",
    `!${isNeeded} || ${generatedAt("self")} != ""${orFetched}`,
    `The passwords of the cluster ${clusterName} come from a generated secret, and ${secretName(clusterName, "self")} is missing or has another one. ${advice}` +
      `Copy ${COPY_ADVICE}. ` +
      `If you deployed with a cluster secret of your own, set that again. If the secret is lost, ${NEW_PASSWORDS}.\n\n${ERROR_CODES.wrongSecret}`,
  );
  const secrets = [generatedAt(address)];
  if (fetched === undefined) {
    const key = { file: keyFile(address), text: keyText, isUnused: needsNoKey(address) };
    secrets.push(savedKeySecret(record, clusterName, key));
  } else {
    addCheck(
      record,
      "postcondition",
      `${needsNoKey("self")} || can(${keyIn(keyFile("self"))})${orFetched}`,
      `The passwords of the cluster ${clusterName} are derived from its private key file, which is now missing, has a passphrase, or is ` +
        `a public key. ${advice}Put back a copy of the original file; removing the passphrase again would give other passwords. To go on with ` +
        `a passphrase or an ssh-agent, ${NEW_PASSWORDS}.\n\n${ERROR_CODES.wrongSecret}`,
    );
  }
  return new TerraformLocal(record, "Generated", `\${join("", [${secrets.join(", ")}])}`).asString;
}

/**
 * Makes expressions, in Terraform's language, for the secret that the command `cdktf-mesos` has fetched from the masters; empty if it
 * has not. The file is named by the record, so it no longer counts after `change-passwords` or a destroy.
 */
export function fetchedSecret(
  scope: Construct,
  clusterName: string,
  ending = ".fetched",
): (record: string) => string {
  return (record) => `try(file("${secretFile(scope, clusterName, record)}${ending}"), "")`;
}

/** Path of the file with a hash of the live passwords, for `MasterGuard`. It is named by the record too. */
export function passwordHashFile(record: TerraformData, clusterName: string): string {
  return `${secretFile(record, clusterName, dependable(record))}.hash`;
}

function generation(record: TerraformData, clusterName: string, isNeeded: string): LocalExecProvisioner[] {
  const file = secretFile(record, clusterName, "self");
  const input = { file, isNeeded: provisionerCondition(isNeeded), recordId: "${self.id}" };
  // Terraform hides the output of the first if it depends on 'clusterSecret'.
  return [
    localProvisioner(record, "generate-secret", input),
    localProvisioner(record, "report-secret", { file }),
  ];
}

/** Makes conditions for an address of the record: `change-passwords` or the user has given the cluster a secret. */
function hasOtherSecret(record: TerraformData, own: string | undefined): (address: string) => string {
  const isGiven =
    own === undefined ? undefined : new TerraformLocal(record, "IsGiven", Fn.can(Fn.coalesce([own])));
  const orGiven = isGiven ? ` || local.${isGiven.friendlyUniqueId}` : "";
  return (address) => `(${address}.triggers_replace != null${orGiven})`;
}

function secretOf(record: string, file: string): string {
  return givenSecret(
    file,
    `endswith(secret, substr(sha256(join("", [${record}.id, substr(secret, 0, 56)])), 0, 8))`,
  );
}

/**
 * Expression for the text of the key file, which a plan knows. If the key has a new path at which there is no file yet, the same deploy
 * may write it. The check's output then delays the answer until the apply, and so does the id of `oldest` in a new cluster.
 */
function keyFileText(check: string, oldest: string): string {
  const now = `pathexpand(${oldest}.id == "" ? "" : ${check}.input)`;
  return `try(${fileText(now)}, file(format("%s.pub", ${now})), ${fileText(`pathexpand(${check}.output)`)})`;
}
