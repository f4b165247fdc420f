/**
 * The secret of a cluster whose SSH key Terraform cannot read. The first apply generates it: a synth may not know the key, and cannot tell a
 * new cluster from a lost secret.
 *
 * A secret has 56 random hexadecimal digits, and 8 more of the hash of these and the id of a record in the state. So a plan recognizes the
 * cluster's secret, although the state has nothing that is derived from it.
 */
import { relative, resolve } from "node:path";
import { App, dependable, Fn, type LocalExecProvisioner, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import { SECRETS_FOLDER } from "../../../contracts/file-paths";
import { SECRET_ERROR, SECRETS } from "../../../contracts/terraform-names";
import { markNewCluster } from "../../../private/new-cluster-mark";
import type { TerraformData } from "../../../private/terraform-data";
import { hadNoKey } from "../../ssh/key-text";
import { localScript } from "../../ssh/local-scripts";
import { fileText, keyIn } from "../../ssh/private-key";
import { FETCH_ADVICE } from "../../node/changed-secret";
import type { SecretSource } from "../../node/node-secrets";

const NEW_PASSWORDS = "run npx cdktf-mesos change-passwords, which stops the services for a few minutes";

/**
 * Terraform expression for the generated secret of a cluster; empty if it has none. A plan is refused if the source of a live cluster's
 * passwords is gone, be it that secret or the readable key. A destroy needs neither.
 *
 * @param record resource of `keyText`, after `changedSecret` has got it
 * @param check resource that checks the private key
 * @param oldest resource without triggers that every state of this kind of cluster has; none if every state has the record
 * @param fetched from `fetchedSecret`, if the masters keep the secret
 */
export function generatedSecret(
  record: TerraformData,
  check: TerraformData,
  { clusterName, clusterSecret }: Pick<SecretSource, "clusterName" | "clusterSecret">,
  oldest?: TerraformData,
  fetched?: (record: string) => string,
): string {
  const fileOf = (owner: string) => `${projectFolder(record)}/${nameOf(clusterName, owner)}`;
  const hasOther = hasOtherSecret(record, clusterSecret);
  const [orFetched, advice] = fetched ? [` || ${fetched("self")} != ""`, FETCH_ADVICE] : ["", ""];
  const isNeeded = `(${hadNoKey("self")} && !${hasOther})`;
  const mayGenerate = oldest === undefined ? "true" : markNewCluster(oldest).isMarked;
  // Not &&, whose result is unknown in a plan that creates the record.
  const needsNoKey = `(${mayGenerate} ? ${hadNoKey("self")} : false)`;
  const isReadable = isKeyReadable(dependable(check), oldest === undefined ? "self" : dependable(oldest));
  record.provisioners = generation(record, fileOf("self"), `${mayGenerate} && ${isNeeded}`);
  const postcondition = [
    ...(record.lifecycle?.postcondition ?? []),
    {
      condition: `\${!${isNeeded} || ${secretOf("self", fileOf("self"))} != ""${orFetched}}`,
      errorMessage:
        `${SECRET_ERROR} ${clusterName} come from a generated secret, and ${nameOf(clusterName, "self")} is missing or has another one. ${advice}` +
        `Copy the whole folder ${SECRETS_FOLDER} from the project that first deployed the cluster, or set TF_VAR_${SECRETS} to the file's content. ` +
        `If you deployed with a cluster secret of your own, set that again. If the secret is lost, ${NEW_PASSWORDS}.`,
    },
    {
      condition: `\${${needsNoKey} || ${hasOther} || ${isReadable}${orFetched}}`,
      errorMessage:
        `${SECRET_ERROR} ${clusterName} are derived from its private key file, which is now missing, has a passphrase, or is ` +
        `a public key. ${advice}Put back a copy of the original file; removing the passphrase again would give other passwords. To go on with ` +
        `a passphrase or an ssh-agent, ${NEW_PASSWORDS}. With the original file, docs/secrets.md has a way without that outage.`,
    },
  ];
  record.lifecycle = { ...record.lifecycle, postcondition };
  const address = dependable(record);
  return new TerraformLocal(record, "Generated", `\${${secretOf(address, fileOf(address))}}`).asString;
}

/**
 * Makes expressions, in Terraform's language, for the secret that the command `cdktf-mesos` has fetched from the masters; empty if it
 * has not. The file is named by the record, so it no longer counts after `change-passwords` or a destroy.
 */
export function fetchedSecret(scope: Construct, clusterName: string): (record: string) => string {
  return (record) => `try(file("${projectFolder(scope)}/${nameOf(clusterName, record)}.fetched"), "")`;
}

/** Path of the file with a hash of the live passwords, for `MasterGuard`. It is named by the record too. */
export function passwordHashFile(record: TerraformData, clusterName: string): string {
  return `${projectFolder(record)}/${nameOf(clusterName, dependable(record))}.hash`;
}

function nameOf(clusterName: string, record: string): string {
  return `${SECRETS_FOLDER}/${clusterName}-\${substr(${record}.id, 0, 8)}`;
}

function generation(record: TerraformData, file: string, isNeeded: string): LocalExecProvisioner[] {
  const run = (action: string, more = {}): LocalExecProvisioner => ({
    type: "local-exec",
    command: `${localScript(record, "cluster-secret")} ${action}`,
    environment: { SECRET_FILE: file, ...more },
  });
  // Terraform hides the output of the first if it depends on 'clusterSecret'.
  return [run("create", { IS_NEEDED: `\${${isNeeded}}`, RECORD_ID: "${self.id}" }), run("report")];
}

/** Condition in the record: `change-passwords` or the user has given the cluster a secret. */
function hasOtherSecret(record: TerraformData, own: string | undefined): string {
  if (own === undefined) return "(self.triggers_replace != null)";
  const isGiven = new TerraformLocal(record, "IsGiven", Fn.can(Fn.coalesce([own])));
  return `(self.triggers_replace != null || local.${isGiven.friendlyUniqueId})`;
}

function secretOf(record: string, file: string): string {
  const texts = `join(" ", [var.${SECRETS}, try(${fileText(`"${file}"`)}, "")])`;
  const fits = `endswith(secret, substr(sha256(join("", [${record}.id, substr(secret, 0, 56)])), 0, 8))`;
  return `join("", [for secret in distinct(regexall("[0-9a-f]{64}", ${texts})) : secret if ${fits}])`;
}

/**
 * Condition in the record. If the key has a new path at which there is no file yet, the same deploy may write it. The check's output then
 * delays the answer until the apply, and so does the id of `oldest` in a new cluster.
 */
function isKeyReadable(check: string, oldest: string): string {
  const now = `pathexpand(${oldest}.id == "" ? "" : ${check}.input)`;
  const text = `try(${fileText(now)}, file(format("%s.pub", ${now})), ${fileText(`pathexpand(${check}.output)`)})`;
  return `can(${keyIn(text)})`;
}

/** The project, as a path from the folder of a stack. For an output folder outside of the project, it is that folder's parent. */
function projectFolder(scope: Construct): string {
  const up = relative(resolve(App.of(scope).outdir), process.cwd());
  return `\${path.module}/../../${/^[./]+$/.test(up) ? up : ".."}`;
}
