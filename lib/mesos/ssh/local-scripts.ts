import { join } from "node:path";
import { type TerraformAsset, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { scriptDirectory } from "../../machine/script-directory";

const DIRECTORY = join(__dirname, "local-scripts");

/**
 * Command that runs one of our scripts on the machine that runs Terraform. A stack has one copy of the scripts, beside
 * its configuration.
 */
export function localScript(scope: Construct, name: string): string {
  return `bash "\${path.module}/${localScriptFile(scope, name)}"`;
}

/** Path of such a script in the folder of the stack. */
export function localScriptFile(scope: Construct, name: string): string {
  const stack = TerraformStack.of(scope);
  const id = "MesosLocalScripts";
  const files = stack.node.tryFindChild(id) ?? scriptDirectory(stack, id, DIRECTORY);
  return `${(files as TerraformAsset).path}/bin/${name}`;
}

/** Command for a script that shares its logins with the other steps of this run of Terraform, which is the parent of the shell. */
export function sharingScript(scope: Construct, name: string): string {
  return `TERRAFORM_PID=$PPID ${localScript(scope, name)}`;
}
