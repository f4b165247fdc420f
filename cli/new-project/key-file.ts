/** Finds a key that a deploy can use: in a file, or in an ssh-agent. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../lib/contracts/existence";
import { expandHome, readKey } from "../../client/ssh-keys/read-key";
import { type AgentKey, isSameKey } from "../../client/ssh-keys/user-agents";
import { shellWord } from "../../lib/contracts/shell-word";

/** A file that may hold a key. */
export interface KeyFile {
  /** Absolute. */
  readonly file: string;
  /**
   * An exposed key can be read by other users. A held one is in an ssh-agent. A locked one has a passphrase, and a public one lacks its
   * private half; no agent has these.
   */
  readonly state: "ready" | "held" | "exposed" | "locked" | "public" | "missing" | "no key";
  readonly held?: AgentKey;
}

export interface ProjectKey {
  readonly privateKeyFile: string;
  /** The user must do this before a deploy. `main.ts` needs no change afterwards. */
  readonly todo?: string;
}

/** @param inAgents the keys of the user's ssh-agents */
export function keyFile(written: string, inAgents: readonly AgentKey[]): KeyFile {
  const named = path.resolve(expandHome(written));
  const key = readKey(named);
  if (key === undefined) return { file: named, state: exists(named) ? "no key" : "missing" };
  const { kind, path: file } = key;
  if (kind === "readable") return { file, state: fs.statSync(file).mode & 0o077 ? "exposed" : "ready" };
  const held = inAgents.find((one) => isSameKey(key, one));
  return held === undefined ? { file, state: kind } : { file, state: "held", held };
}

/** A key of an agent. Its file does not exist before `projectKey` has got it. */
export function agentKey(held: AgentKey): KeyFile {
  const id = createHash("sha256").update(held.blob).digest("hex").slice(0, 8);
  return { file: expandHome(`~/.ssh/cdktf-mesos-${id}.pub`), state: "held", held };
}

/** The keys among these, each once, with those first that need the least work. */
export function keysAmong(found: readonly KeyFile[]): KeyFile[] {
  const isTwin = (key: KeyFile, { held, file, state }: KeyFile) =>
    key.held !== undefined &&
    (held === key.held || (state === "ready" && readKey(`${file}.pub`)?.known?.equals(key.held.blob)));
  const distinct = found.filter(
    (key, index) => !found.slice(0, index).some((earlier) => isTwin(key, earlier)),
  );
  return ["ready", "held", "exposed", "locked", "public"].flatMap((wanted) =>
    distinct.filter(({ state }) => state === wanted),
  );
}

/**
 * Chooses a key for a project. If only an agent has it, this saves its public half.
 *
 * @param create gives the commands that create a missing key, from its path as a word of the shell
 * @throws Error if the file holds something else, or Terraform cannot read such a path
 */
export function projectKey({ file, state, held }: KeyFile, create: (word: string) => string): ProjectKey {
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
      `the key must be a private key in PEM or OpenSSH form, or the public half of one in your ssh-agent, got ${JSON.stringify(name)}; name one with --key, usually a file in ~/.ssh`,
    );
  }
  if (held !== undefined && !exists(file)) {
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    fs.writeFileSync(file, `${held.line}\n`, { mode: 0o600 });
  }
  const todo = {
    held: undefined,
    ready: undefined,
    exposed: `Other users can read the key ${name}. Run:\n  chmod 600 ${word}`,
    locked: `The key ${name} has a passphrase. Each command asks for it, unless you run:\n  ssh-add ${word}`,
    public: `No ssh-agent has the key ${name}. Unlock the agent that has it, or add the key with ssh-add.`,
    missing: `There is no key in ${name}. Put your private key there, or its public half if an ssh-agent has it, or create one:\n  ${create(word)}`,
  }[state];
  return { privateKeyFile: name, todo };
}
