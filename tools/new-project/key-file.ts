/** Finds a private key that a deploy can use. Deploys read a file, and use no ssh-agent. */
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { shellWord } from "../terminal/shell-word";

/** No private key is larger. */
const MOST_BYTES = 65_536;

/** The second form is OpenSSH's, with any cipher but "none". */
const ENCRYPTED =
  /BEGINENCRYPTED|Proc-Type:4,ENCRYPTED|BEGINOPENSSHPRIVATEKEY-----(?!b3BlbnNzaC1rZXktdjEAAAAABG5vbm)/;

/** A file that may hold a private key. */
export interface KeyFile {
  /** Absolute. */
  readonly file: string;
  /** An exposed key can be read by other users, and a locked one has a passphrase. */
  readonly state: "ready" | "exposed" | "locked" | "missing" | "no key";
}

/** The key of a project. */
export interface ProjectKey {
  readonly privateKeyFile: string;
  /** The user must do this before a deploy. `main.ts` needs no change afterwards. */
  readonly todo?: string;
}

/** Looks at a file. For a key with a passphrase, it takes the copy without one, if that exists. */
export function keyFile(written: string): KeyFile {
  const file = path.resolve(written.replace(/^~(?=\/)/, () => os.homedir()));
  const state = stateOf(file);
  return state === "locked" && stateOf(`${file}.plain`) === "ready"
    ? keyFile(`${file}.plain`)
    : { file, state };
}

/** The keys among these files, with those first that need the least work. */
export function keysAmong(files: readonly string[]): KeyFile[] {
  const found = files.map(keyFile);
  return ["ready", "exposed", "locked"].flatMap((wanted) => found.filter(({ state }) => state === wanted));
}

/**
 * @param create gives the commands that create a missing key, from its path as a word of the shell
 * @throws Error if the file holds something else, or Terraform cannot read such a path
 */
export function projectKey({ file, state }: KeyFile, create: (word: string) => string): ProjectKey {
  const home = path.join(os.homedir(), "/");
  const isAtHome = file.startsWith(home);
  const name = isAtHome ? `~/${file.slice(home.length)}` : file;
  const word = isAtHome ? `~/${shellWord(name.slice(2))}` : shellWord(name);
  if (/["\\$%\p{Cc}]/u.test(name) || name !== name.normalize("NFC")) {
    throw new Error(
      `the key's path must have no quotes, backslashes, $, %, control characters or decomposed letters, got ${JSON.stringify(name)}; copy the key, and name the copy with --key`,
    );
  }
  if (state === "no key") {
    throw new Error(
      `the key must be a readable private key in PEM or OpenSSH form, got ${JSON.stringify(name)}; name one with --key, usually a file in ~/.ssh without .pub`,
    );
  }
  const todo = {
    ready: undefined,
    exposed: `Other users can read the key ${name}. Run:\n  chmod 600 ${word}`,
    locked:
      `The key ${name} has a passphrase, which Terraform cannot ask for. Make the copy without one that main.ts names:\n` +
      `  (umask 077; cat ${word} >${word}.plain) && ssh-keygen -p -N '' -f ${word}.plain`,
    missing: `There is no private key in ${name}, and deploys do not use an ssh-agent. Put your key there, or create one:\n  ${create(word)}`,
  }[state];
  return { privateKeyFile: state === "locked" ? `${name}.plain` : name, todo };
}

function stateOf(file: string): KeyFile["state"] {
  try {
    const found = fs.statSync(file);
    if (!found.isFile() || found.size > MOST_BYTES) return "no key";
    // UTF-16 has a zero byte beside each letter
    const text = fs.readFileSync(file, "latin1").replace(/[\s\0]/g, "");
    if (!text.includes("PRIVATEKEY-----")) return "no key";
    if (ENCRYPTED.test(text)) return "locked";
    return found.mode & 0o077 ? "exposed" : "ready";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? "missing" : "no key";
  }
}
