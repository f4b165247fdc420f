import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";

/** The file with the passwords. A deploy reads it by itself. */
export const SECRETS_FILE = "secrets.auto.tfvars";

/** Values by the names of their variables; undefined for one that the user must add. */
export type Secrets = Readonly<Record<string, string | undefined>>;

export function newPassword(): string {
  return randomBytes(24).toString("hex");
}

/** Writes that file, unless it would be empty. A missing value is a comment, so that a deploy stops without it. */
export function writeSecrets(folder: string, secrets: Secrets): void {
  const lines = Object.entries(secrets).map(([name, value]) =>
    value === undefined
      ? `# ${name} = "fill this in, and remove the #"\n`
      : `${name} = ${JSON.stringify(value).replace(/(?<=[$%])\{/g, "\\u007b")}\n`,
  );
  if (lines.length > 0) fs.writeFileSync(path.join(folder, SECRETS_FILE), lines.join(""), { mode: 0o600 });
}
