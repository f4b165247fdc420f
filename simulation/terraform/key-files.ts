import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { askGit } from "../../lib/contracts/git";

/** Folders in a home with keys, credentials and host-key records. Terraform gets the rehearsal's instead. */
const PRIVATE_FOLDERS = [".ssh", ".aws", ".cdktf-mesos"];

/** Files in `~/.ssh` that are not private keys. */
const NO_KEY = /^(?:config|environment|rc|authorized_keys|known_hosts)|\.pub$/;

/** A file or folder of the rehearsal that replaces one of the host in the sandbox. */
export interface Cover {
  readonly place: string;
  readonly by: string;
}

/**
 * Fills the home of a rehearsal. Its key is stored under the names that ssh looks for, and under the names of the
 * user's own keys, which are not read.
 *
 * @param home folder of the rehearsal
 * @returns the user's private folders, each with the one that replaces it
 */
export function fillHome(home: string, privateKeyFile: string): Cover[] {
  for (const name of PRIVATE_FOLDERS) fs.mkdirSync(path.join(home, name), { recursive: true, mode: 0o700 });
  copyTrustedRepositories(home);
  const covered = userHomes().flatMap((userHome) =>
    PRIVATE_FOLDERS.map((name) => ({ place: path.join(userHome, name), by: path.join(home, name) })),
  );
  const names = covered.filter(({ place }) => place.endsWith("/.ssh")).flatMap(({ place }) => namesIn(place));
  for (const name of ["id_ed25519", "id_rsa", ...names.filter((each) => !NO_KEY.test(each))]) {
    placeKey(path.join(home, ".ssh", name), privateKeyFile);
  }
  return covered.filter(({ place }) => isFolder(place));
}

/** Copies the rehearsal's key pair to a path in the rehearsal's folders at which a private key is expected. */
export function placeKey(file: string, privateKeyFile: string): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  for (const [half, mode] of [
    ["", 0o600],
    [".pub", 0o644],
  ] as const) {
    fs.rmSync(`${file}${half}`, { force: true });
    fs.copyFileSync(`${privateKeyFile}${half}`, `${file}${half}`);
    fs.chmodSync(`${file}${half}`, mode);
  }
}

/** The user's homes from the environment and from `/etc/passwd`. ssh uses the second. */
function userHomes(): string[] {
  return [...new Set([os.homedir(), os.userInfo().homedir])].filter(path.isAbsolute);
}

function isFolder(folder: string): boolean {
  return fs.statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Names of the files in a folder; none if it is missing or may not be read. */
function namesIn(folder: string): string[] {
  const entries = attempt(() => fs.readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
}

/** Git finds the user's repository around the copy of the project. Without `safe.directory`, it would refuse that in a CI container. */
function copyTrustedRepositories(home: string): void {
  const args = ["config", "--global", "--includes", "--get-all", "safe.directory"];
  const lines = attempt(() => askGit(home, args))
    ?.split("\n")
    .map((folder) => `directory = ${JSON.stringify(folder)}\n`);
  if (lines) fs.writeFileSync(path.join(home, ".gitconfig"), `[safe]\n${lines.join("")}`);
}
