/** Writes the secret of a cluster into the project, if it needs one there. */
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { sha256 } from "../../../lib/contracts/hash";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { textOf } from "../../ssh-keys/read-key";
import { print, progress } from "../../terminal/print";
import { writeSecretFile } from "../state-copy/notes";

/** A file that this user cannot read still has the only copy of a secret. */
function isMissing(file: string): boolean {
  return !fs.statSync(file, { throwIfNoEntry: false })?.size;
}

/** `generated-secret.ts` in the library describes the format. */
export function generateSecret({ file, isNeeded, recordId }: ProvisionerInputs["generate-secret"]): void {
  if (!isNeeded || !isMissing(file)) return;
  const random = randomBytes(28).toString("hex");
  const sum = sha256(`${recordId}${random}`);
  writeSecretFile(file, `${random}${sum.slice(0, 8)}\n`);
}

export function reportSecret({ file }: ProvisionerInputs["report-secret"]): void {
  if (textOf(file) === "") return;
  print(
    `the cluster's passwords come from a new secret in ${file.split("/").slice(-2).join("/")}; ` +
      "every deploy needs that folder, and Git ignores it, so keep a copy elsewhere",
  );
}

export function saveSecret({ file, isNeeded, secret }: ProvisionerInputs["save-secret"]): void {
  try {
    if (isNeeded && isMissing(file)) writeSecretFile(file, `${secret}\n`);
  } catch (error) {
    // The key still gives this secret, so a project that is read-only can be deployed.
    progress((error as Error).message);
  }
}
