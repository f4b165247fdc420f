import * as fs from "node:fs";
import * as path from "node:path";
import { ParsedKey, utils } from "ssh2";
import { userLine, USERS } from "../aws/account/machine-root";

/** Home directories of root and of the other users of a machine. */
export const HOMES = ["/root", ...USERS.map((user) => `/home/${user}`)];

/** A user who can log in, from a line of `/etc/passwd`. */
export interface Login {
  /** Name. */
  readonly user: string;
  /** Home directory in the machine. */
  readonly home: string;
}

/**
 * Looks up a user and their home in the machine's `/etc/passwd`.
 *
 * @param passwd content of the file
 * @returns undefined when there is no such user
 */
export function loginOf(passwd: string, user: string): Login | undefined {
  const fields = passwd
    .split("\n")
    .map((line) => line.split(":"))
    .find(([name]) => name === user);
  const home = fields?.[5];
  return home === undefined ? undefined : { user, home };
}

/**
 * Finds the key in an `authorized_keys` file that equals the one a client offers.
 *
 * @param text content of the file; comments and lines that hold no key are skipped, as sshd does
 * @param offered the key as it comes over the wire
 */
export function authorizedKey(text: string, offered: Buffer): ParsedKey | undefined {
  const keys = text.split("\n").map((line) => (line.trim() === "" ? undefined : utils.parseKey(line.trim())));
  return keys.find((key): key is ParsedKey => isKey(key) && key.getPublicSSH().equals(offered));
}

/**
 * Adds a public key to the `authorized_keys` of each home directory.
 *
 * @param root the machine's root directory
 */
export function authorize(root: string, homes: readonly string[], publicKey: string): void {
  for (const home of homes) {
    const directory = path.join(root, home, ".ssh");
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
    fs.appendFileSync(path.join(directory, "authorized_keys"), `${publicKey.trim()}\n`, { mode: 0o600 });
  }
}

/**
 * Adds a user who may log in with a key, unless the machine has that user. Like all others, the user has the id 0.
 *
 * @param root the machine's root directory
 */
export function addUser(root: string, user: string, publicKey: string): void {
  const passwd = path.join(root, "etc/passwd");
  if (loginOf(fs.readFileSync(passwd, "utf8"), user) !== undefined) return;
  if (!/^\w[\w.-]*$/.test(user))
    throw new Error(`'user' must be the name of a user, got ${JSON.stringify(user)}`);
  fs.appendFileSync(passwd, `${userLine(user)}\n`);
  authorize(root, [`/home/${user}`], publicKey);
}

function isKey(key: ParsedKey | ParsedKey[] | Error | undefined): key is ParsedKey {
  return key !== undefined && !(key instanceof Error) && !Array.isArray(key);
}
