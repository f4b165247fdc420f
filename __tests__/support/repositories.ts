/** Real git repositories for tests. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { dirname, join } from "node:path";

const SETTINGS = [
  "user.name=A",
  "user.email=a@example.com",
  "commit.gpgsign=false",
  "init.defaultBranch=main",
  "protocol.file.allow=always",
].flatMap((setting) => ["-c", setting]);

export function gitIn(folder: string, ...args: string[]): string {
  return execFileSync("git", [...SETTINGS, ...args], { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, path)), { recursive: true });
    fs.writeFileSync(join(folder, path), text);
  }
}

/** Writes files, and commits all changes. It creates the repository if there is none. */
export function commitFiles(folder: string, files: Readonly<Record<string, string>> = {}): string {
  fs.mkdirSync(folder, { recursive: true });
  if (!fs.existsSync(join(folder, ".git"))) gitIn(folder, "init");
  writeFiles(folder, files);
  gitIn(folder, "add", "--all");
  gitIn(folder, "commit", "--allow-empty", "--message", "Change");
  return folder;
}
