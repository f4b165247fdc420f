import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";

/** The kinds of cluster for a new project. Each has a folder in the template. */
export type ClusterKind = "aws" | "hosts";

const TEMPLATE = path.join(__dirname, "template");

/** The project's name in the files of the template. */
const PLACEHOLDER = "my-app";

/** Files that npm would not pack under their real names. */
const RENAMED: Readonly<Record<string, string>> = { gitignore: ".gitignore" };

/** The file with the passwords. A deploy reads it by itself. */
export const SECRETS_FILE = "secrets.auto.tfvars";

/** The template's variables. */
const PASSWORDS = ["database_password", "backup_password"];

/** Longest name of a cluster. */
const MAX_NAME_LENGTH = 32;

/** Derives the name of the stack and the cluster from a folder, so that AWS accepts it. */
export function projectName(folder: string): string {
  const name = path
    .basename(folder)
    .toLowerCase()
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .replace(/[^a-z0-9]+/g, "-")
    // AWS reserves this prefix
    .replace(/^(?:[^a-z]|sg(?:-|$))+/, "");
  return name.slice(0, MAX_NAME_LENGTH).replace(/-$/, "") || "app";
}

/** Writes the files of a project into a folder, with new passwords. */
export function writeTemplate(folder: string, kind: ClusterKind): void {
  const name = projectName(folder);
  for (const part of ["common", kind].map((each) => path.join(TEMPLATE, each))) {
    for (const file of fs.readdirSync(part, { recursive: true, encoding: "utf8" })) {
      const [from, to] = [path.join(part, file), path.join(folder, RENAMED[file] ?? file)];
      if (fs.statSync(from).isDirectory()) continue;
      fs.mkdirSync(path.dirname(to), { recursive: true });
      fs.writeFileSync(to, fs.readFileSync(from, "utf8").replaceAll(PLACEHOLDER, name));
    }
  }
  const lines = PASSWORDS.map((variable) => `${variable} = "${randomBytes(24).toString("hex")}"\n`);
  fs.writeFileSync(path.join(folder, SECRETS_FILE), lines.join(""), { mode: 0o600 });
}
