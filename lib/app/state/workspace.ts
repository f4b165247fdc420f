import { isAbsolute, join } from "node:path";
import { dataFolder, WORKSPACES } from "../../private/local-state";
import { terraformLiteral } from "../../private/terraform-literal";
import type { Environment } from "../settings/read-settings";

const DEFAULT = "default";

/**
 * Terraform expression, in its own language, for the workspace with the local state of another stack: the same one if the stack has
 * a state there, else `default`.
 */
export function workspaceOfLocal(stackName: string): string {
  const file = `${terraformLiteral(`../${stackName}/${WORKSPACES}`)}/\${terraform.workspace}/terraform.tfstate`;
  return `fileexists("${file}") ? terraform.workspace : "${DEFAULT}"`;
}

/**
 * Terraform expression, in its own language, for the workspace with the state of another stack in S3. It is the same one, unless
 * the workspace was selected for this stack alone: then `terraform init` has run for the other one, and it is in `default`.
 */
export function workspaceInS3(stackName: string, env: Environment): string {
  const data = dataFolder(env);
  const quoted = (...path: string[]) => terraformLiteral(JSON.stringify(join(...path)));
  const others = isAbsolute(data) ? data : join("../..", stackName, data);
  const selected = (folder: string) => `try(trimspace(file(${quoted(folder, "environment")})), "${DEFAULT}")`;
  const isAlone = [
    `${selected(data)} == terraform.workspace`,
    `fileexists(${quoted(others, "terraform.tfstate")})`,
    `${selected(others)} == "${DEFAULT}"`,
  ];
  return `${isAlone.join(" && ")} ? "${DEFAULT}" : terraform.workspace`;
}
