import * as fs from "node:fs";
import * as path from "node:path";
import type { Template } from "../../client/stacks/template";

/** The launcher's script, below its folder. It asks the metadata service for a role, and then AWS. */
const SCRIPT = "bin/fetch-secrets";

/** A secret in the definition of a task, which is JSON inside the stack's JSON. */
const REFERENCE = /\\"type\\":\\"REFERENCE\\"/;

/** The notice for a stack that has such secrets. */
export const MADE_UP_SECRETS =
  'a rehearsal reads nothing from AWS, so the secrets that AWS stores have the value "only-for-a-rehearsal"';

/** Whether a task or job of a stack has a secret that AWS stores. */
export function hasStoredSecrets(stack: Template): boolean {
  return REFERENCE.test(JSON.stringify(stack));
}

/**
 * Puts another script in the place of the one that reads secrets from AWS, in each launcher that a stack uploads.
 *
 * @param folder of the synthesized stack; is changed
 */
export function fetchSecretsWith(script: string, folder: string): void {
  for (const asset of foldersIn(path.join(folder, "assets")).flatMap(foldersIn)) {
    const file = path.join(asset, SCRIPT);
    // A task's own files may have any name.
    if (!fs.existsSync(file) || !fs.existsSync(path.join(asset, "launcher.js"))) continue;
    // Another Terraform may be uploading it.
    fs.copyFileSync(script, `${asset}.new`);
    fs.renameSync(`${asset}.new`, file);
  }
}

function foldersIn(folder: string): string[] {
  const isFolder = fs.statSync(folder, { throwIfNoEntry: false })?.isDirectory();
  return isFolder ? fs.readdirSync(folder).map((name) => path.join(folder, name)) : [];
}
