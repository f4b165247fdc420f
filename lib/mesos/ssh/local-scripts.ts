import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TerraformAsset, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { STATE_COPY_FILE, type StateCopySettings } from "../../contracts/state-copy-format";
import { writableStackFolder, writeAtSynth } from "../../private/synth-output";
import { bundledLibrary } from "../../machine/programs";
import { scriptDirectory } from "../../machine/script-directory";

const COPY_SETTINGS = "state-copy";

const stacksWithCopy = new WeakSet<TerraformStack>();

/**
 * Command that runs one of our scripts on the machine that runs Terraform. A stack has one copy of the scripts, beside
 * its configuration.
 */
export function localScript(scope: Construct, name: string): string {
  return `bash "\${path.module}/${localScriptFile(scope, name)}"`;
}

/** Path of such a script in the folder of the stack. */
export function localScriptFile(scope: Construct, name: string): string {
  return localFile(scope, `bin/${name}`);
}

/** Path in the folder of the stack of the steps' bundle, or of a script. */
export function localFile(scope: Construct, path: string): string {
  const stack = TerraformStack.of(scope);
  const id = "MesosLocalScripts";
  const files = stack.node.tryFindChild(id) ?? addScripts(stack, id);
  return `${(files as TerraformAsset).path}/${path}`;
}

/** Command for a script that shares its logins with the other steps of this run of Terraform, which is the parent of the shell. */
export function sharingScript(scope: Construct, name: string): string {
  return `TERRAFORM_PID=$PPID ${localScript(scope, name)}`;
}

/** Writes the settings with which the steps mark the masters' copy of the state. Call it during the synth. */
export function writeCopySettings(
  stack: TerraformStack,
  settings: StateCopySettings,
  lines: readonly string[],
): void {
  stacksWithCopy.add(stack);
  const folder = writableStackFolder(stack);
  if (folder === undefined) return;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, STATE_COPY_FILE), JSON.stringify(settings));
  writeFileSync(join(folder, COPY_SETTINGS), `${lines.join("\n")}\n`);
}

/** With the settings of an earlier synth, the scripts would log in to masters that the stack no longer uses. */
function addScripts(stack: TerraformStack, id: string): Construct {
  const files = scriptDirectory(stack, id, join(bundledLibrary(), "mesos/ssh/local-scripts"));
  writeAtSynth(files, (folder) => {
    if (!stacksWithCopy.has(stack))
      for (const name of [COPY_SETTINGS, STATE_COPY_FILE]) rmSync(join(folder, name), { force: true });
  });
  return files;
}
