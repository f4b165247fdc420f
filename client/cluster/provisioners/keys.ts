/** Gets the private keys of a provisioner into agents, or explains why one cannot be used. */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { succeeds, attempt } from "../../../lib/contracts/attempt";
import { ensureInAgent, notInAgentText } from "../../ssh-keys/ensure-in-agent";
import { expandHome, type Key, needsAgent, readKey, textOf } from "../../ssh-keys/read-key";
import {
  findAgentKey,
  type AgentKey,
  isSameKey,
  keysIn,
  STACK_AGENT_VARIABLE,
  USER_AGENTS_VARIABLE,
} from "../../ssh-keys/user-agents";
import { isOnPath } from "../../terminal/find-program";
import { plural } from "../../../lib/contracts/plural";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { KeyAgent } from "../deployed-cluster";
import { writeIdentity } from "../ssh/key-agent";

/** Types of the file systems that ignore chmod: those of Windows in WSL, and of many USB drives. */
const IGNORES_CHMOD = [0x01021997, 0x53464846, 0x65735546, 0x4d44, 0x2011bab0, 0x5346544e, 0x7366746e];

const loaded = new Map<string, Promise<AgentKey>>();

/** An agent that has only this key, or else one of the user's, with the file that chooses the key there. */
export async function agentWith(file: string): Promise<KeyAgent> {
  const key = readKey(file);
  if (key === undefined || !needsAgent(key)) return { socket: (await loadKey(file)).socket };
  // Our commands give Terraform an agent with only the keys that the program names now, because Terraform forwards it.
  const agentKey = requireAgentKey(
    [process.env.SSH_AUTH_SOCK, ...(process.env[USER_AGENTS_VARIABLE]?.split("\n") ?? [])],
    key,
  );
  return { socket: agentKey.socket, identity: writeIdentity(file, agentKey) };
}

/** Fails unless Terraform's agent has a key. Terraform itself would keep trying. */
export function requireInAgent(file: string): void {
  const key = readKey(file);
  if (key === undefined) throw new Error(problemOf(file));
  writeIdentity(file, requireAgentKey([process.env.SSH_AUTH_SOCK], key));
}

/**
 * Terraform forwards its whole agent to each machine, where root could log in elsewhere with any key of it.
 *
 * @param files all keys of the cluster
 * @throws Error with the fix, if that agent has another key
 */
export function refuseForeignKeys(files: readonly string[]): void {
  const socket = process.env.SSH_AUTH_SOCK;
  if (socket === process.env[STACK_AGENT_VARIABLE]) return;
  const own = files.flatMap((file) => readKey(file) ?? []);
  const { length } = keysIn(socket).filter((agentKey) => !own.some((key) => isSameKey(key, agentKey)));
  if (length === 0) return;
  const fix =
    process.env[USER_AGENTS_VARIABLE] === undefined
      ? "run npx cdktf deploy, which forwards only the cluster's keys"
      : "write each key's path in the program as a text or a variable, so that the deploy can single it out";
  const paths = own.map((key) => shellWord(key.path.replace(/\.pub$/, "")));
  throw new Error(
    `Terraform would forward your ssh-agent to the machines, with ${plural(length, "key")} that this cluster does not use; ${fix}. ` +
      `Or start an agent for this cluster alone: eval "$(ssh-agent)" && ssh-add ${[...new Set(paths)].join(" ")}`,
  );
}

/** Whether a file is a key with a passphrase or a public key, or only FILE.pub exists. */
export function isAgentKey(file: string): boolean {
  const key = readKey(file);
  return key !== undefined && needsAgent(key);
}

/** Starts an agent that has only the readable key in a file. */
export function loadKey(file: string): Promise<AgentKey> {
  const load = async () => {
    requireOpenSsh();
    const key = readKey(file);
    const problem = fileProblem(file);
    const agentKey =
      problem === undefined && key?.text !== undefined ? await ensureInAgent(key, undefined) : undefined;
    if (agentKey === undefined) throw new Error(problemOf(file));
    return agentKey;
  };
  if (!loaded.has(file)) loaded.set(file, load());
  return loaded.get(file) as Promise<AgentKey>;
}

export function requireOpenSsh(): void {
  if (!isOnPath("ssh-add"))
    throw new Error("there is no ssh-add on PATH; install an OpenSSH client where Terraform runs");
}

function requireAgentKey(sockets: readonly (string | undefined)[], key: Key): AgentKey {
  const agentKey = findAgentKey(key, sockets);
  if (agentKey !== undefined) return agentKey;
  const other = findAgentKey(key)?.socket;
  if (other !== undefined)
    throw new Error(
      `the key ${key.path} is in the agent that IdentityAgent names, which Terraform does not read; run: export SSH_AUTH_SOCK=${shellWord(other)}`,
    );
  const [quoted, isUnknown] = [shellWord(key.path), key.kind === "locked" && key.known === undefined];
  throw new Error(notInAgentText(key) + (isUnknown ? ` && ssh-keygen -y -f ${quoted} >${quoted}.pub` : ""));
}

function problemOf(file: string): string {
  return `the private key file ${file} ${fileProblem(file) ?? textProblem(expandHome(file))}`;
}

function fileProblem(file: string): string | undefined {
  const real = expandHome(file);
  const quoted = `'${real.replaceAll("'", "'\\''")}'`;
  if (!exists(real)) return "does not exist; put it back, or deploy once with its new path";
  const found = attempt(() => fs.statSync(real));
  if (found === undefined) return "is a link to nowhere, or in a folder that you may not enter";
  if (found.isDirectory()) return "is a directory; name the private key in it";
  if (!found.isFile())
    return `is a pipe or a device, which can be read only once; save the key: (umask 077; cat ${quoted} >~/.ssh/NAME)`;
  if (!succeeds(() => fs.accessSync(real, fs.constants.R_OK)))
    return `cannot be read; run: sudo chown "$USER" ${quoted}`;
  if ((found.mode & 0o077) === 0) return undefined;
  const copy = `(umask 077; mkdir -p ~/.ssh; cat ${quoted} >~/.ssh/${shellWord(path.basename(real))})`;
  const fix = IGNORES_CHMOD.includes(fs.statfsSync(real).type)
    ? `chmod has no effect on this drive, so make a copy in your home directory and use that: ${copy}`
    : `run: chmod 600 ${quoted}`;
  return `can be read by others (mode ${(found.mode & 0o777).toString(8)}); ${fix}`;
}

function textProblem(real: string): string {
  const text = textOf(real).replace(/[^\0-~]/g, "");
  if (/-----BEGIN [A-Z ]*PRIVATE KEY-----[A-Za-z0-9+/=\s]+-----END/.test(text))
    return "holds a key that ssh cannot use; put it back, or name another";
  if (text.trim() === "" && fs.statSync(real).size < 1024)
    return "is empty; copy the key there again, or name another";
  if (text.startsWith("PuTTY-User-Key-File"))
    return `is in PuTTY's own form; convert it: puttygen ${shellWord(real)} -O private-openssh -o ${shellWord(`${real}.pem`)}`;
  if (/^(?:ssh|ecdsa|sk)-|PUBLIC KEY|BEGIN CERTIFICATE/.test(text))
    return "is a public key or a certificate that ssh cannot use; name the private key, or a file with its line of: ssh-add -L";
  return "holds no private key in PEM or OpenSSH form; put it back, or deploy once with its new path";
}
