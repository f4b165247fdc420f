import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TerraformAsset, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { recordEnvironments, requireChosenEnvironment } from "../private/environments";
import { childOf } from "../private/shared-children";
import { STATE_COPY_FILE, type StateCopySettings } from "../contracts/state-copy-format";
import { bundlesFolder } from "../machine/programs";
import { scriptDirectory } from "../machine/script-directory";
import { writableStackFolder, writeAtSynth } from "../private/synth-output";

const ID = "MesosLocalScripts";

const stacksWithCopy = new WeakSet<TerraformStack>();

/** Path of the provisioners' bundle in the folder of the stack, which has one copy of it. */
export function provisionerProgram(scope: Construct): string {
  const stack = TerraformStack.of(scope);
  const files = childOf(stack, ID, () => addFiles(stack));
  return `${files.path}/steps/main.js`;
}

/** Writes the settings with which the provisioners mark the masters' copy of the state. Call it during the synth. */
export function writeCopySettings(stack: TerraformStack, settings: StateCopySettings): void {
  stacksWithCopy.add(stack);
  const folder = writableStackFolder(stack);
  if (folder === undefined) return;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, STATE_COPY_FILE), JSON.stringify(settings));
}

/** With the settings of an earlier synth, the provisioners would log in to masters that the stack no longer uses. */
function addFiles(stack: TerraformStack): TerraformAsset {
  const files = scriptDirectory(stack, ID, join(bundlesFolder(), "provisioners"));
  writeAtSynth(files, (folder) => {
    requireChosenEnvironment(stack);
    if (!stacksWithCopy.has(stack)) rmSync(join(folder, STATE_COPY_FILE), { force: true });
    recordEnvironments(stack, folder);
  });
  return files;
}
