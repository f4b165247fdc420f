/** The files in which a project keeps the secrets of its clusters. Expressions are in Terraform's language. */
import { relative, resolve } from "node:path";
import { App } from "cdktf";
import type { Construct } from "constructs";
import { SECRETS_FOLDER } from "../../contracts/file-paths";
import { SECRETS } from "../../contracts/terraform-names";
import { fileText } from "../../ssh/private-key";

/** The fix for a missing file, after the word "copy". */
export const COPY_ADVICE = `the whole folder ${SECRETS_FOLDER} from the project that first deployed the cluster, or set TF_VAR_${SECRETS} to the file's content`;

/** The fix for a lost secret. */
export const NEW_PASSWORDS =
  "run npx cdktf-mesos change-passwords, which stops the services for a few minutes";

/**
 * Path of a file in the project. It has the id of the resource that writes it, so the plan that creates this resource cannot read it:
 * Terraform 1.13 and newer refuse a file that appears between plan and apply.
 */
export function secretName(clusterName: string, owner: string): string {
  return `${SECRETS_FOLDER}/${clusterName}-\${substr(${owner}.id, 0, 8)}`;
}

/** That path from the folder of a stack. If the output folder is outside of the project, its parent counts as the project. */
export function secretFile(scope: Construct, clusterName: string, owner: string): string {
  const up = relative(resolve(App.of(scope).outdir), process.cwd());
  return `\${path.module}/../../${/^[./]+$/.test(up) ? up : ".."}/${secretName(clusterName, owner)}`;
}

/**
 * Expression for a secret in a file or in the variable; empty if there is none.
 *
 * @param fits condition on the name `secret`
 */
export function givenSecret(file: string, fits: string): string {
  const texts = `join(" ", [var.${SECRETS}, try(${fileText(`"${file}"`)}, "")])`;
  return `join("", [for secret in distinct(regexall("[0-9a-f]{64}", ${texts})) : secret if ${fits}])`;
}
