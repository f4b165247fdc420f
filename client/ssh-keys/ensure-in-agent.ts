/** Gets any key into an ssh-agent. This way ssh accepts it in every form that a deploy accepts, without a readable copy on disk. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { exists } from "../../lib/contracts/existence";
import { shellWord } from "../../lib/contracts/shell-word";
import { type Key, readKey } from "./read-key";
import { findAgentKey, type AgentKey, isSameKey, keysIn } from "./user-agents";

/** A terminal on which ssh-add can ask for a passphrase. */
export interface Prompt {
  readonly device: string;
  /** Called first. Set it for the terminal of another process. */
  readonly announce?: (file: string) => void;
  readonly signal?: AbortSignal;
}

/** The terminal of this process, also if its input is a pipe. */
export function ownPrompt(): Prompt | undefined {
  return process.stderr.isTTY ? { device: "/dev/tty" } : undefined;
}

/** Results by path and text, so that a command starts one agent for each key, and asks for each passphrase once. */
const results = new Map<string, Promise<AgentKey | undefined>>();

/**
 * Finds a key in the user's agents, or else loads it into one that ends with this process. A readable key always gets such an agent.
 *
 * @returns undefined if that fails
 */
export function ensureInAgent(key: Key, prompt: Prompt | undefined): Promise<AgentKey | undefined> {
  const id = `${key.path}\0${key.text}`;
  const result = results.get(id) ?? (key.kind === "readable" ? load(key, prompt) : findOrLoad(key, prompt));
  results.set(id, result);
  return result;
}

/** The problem of a key that is in no agent, and its fix. */
export function notInAgentText(key: Key): string {
  const file = privateHalf(key)?.path;
  const problem = `the key ${key.path} is not in your ssh-agent`;
  if (file === undefined) {
    return `${problem}, and only its public half is on disk; unlock the agent that has it, and name its socket in SSH_AUTH_SOCK, or as IdentityAgent in ~/.ssh/config`;
  }
  const start = exists(process.env.SSH_AUTH_SOCK ?? "") ? "" : 'eval "$(ssh-agent)" && ';
  return `${problem}; run: ${start}ssh-add ${shellWord(file)}`;
}

async function findOrLoad(key: Key, prompt: Prompt | undefined): Promise<AgentKey | undefined> {
  const half = privateHalf(key);
  const agentKey = findAgentKey(key) ?? (half && (await load(half, prompt)));
  return agentKey && isSameKey(key, agentKey) ? agentKey : undefined;
}

function privateHalf({ path }: Key): Key | undefined {
  const half = readKey(path.replace(/\.pub$/, ""));
  return half?.kind === "public" ? undefined : half;
}

async function load({ text, kind, path }: Key, prompt: Prompt | undefined): Promise<AgentKey | undefined> {
  const prompts = kind === "locked" && prompt !== undefined;
  const socket = prompts || text !== undefined ? await startAgent() : "";
  if (socket === "") return undefined;
  const env = { ...process.env, SSH_AUTH_SOCK: socket, SSH_ASKPASS_REQUIRE: "never" };
  if (prompts) await unlock(path, env, prompt).catch(() => undefined);
  else spawnSync("ssh-add", ["-q", "-"], { input: text, env, stdio: ["pipe", "ignore", "ignore"] });
  return keysIn(socket).map((agentKey) => ({ ...agentKey, comment: path }))[0];
}

/** Only ssh-add sees the passphrase. In a session of its own, it reads its standard input instead of this process's terminal. */
async function unlock(
  path: string,
  env: NodeJS.ProcessEnv,
  { device, announce, signal }: Prompt,
): Promise<void> {
  const terminal = fs.openSync(device, fs.constants.O_RDWR | fs.constants.O_NOCTTY);
  const detached = announce !== undefined;
  const stdio = [terminal, terminal, terminal];
  try {
    // ssh-add hides the input only on its own terminal
    if (detached) execFileSync("stty", ["-echo"], { stdio });
    announce?.(path);
    await once(spawn("ssh-add", ["-q", path], { env, signal, detached, stdio }), "close");
  } finally {
    // after Ctrl-C, the other process restores its terminal as it exits
    if (detached && !signal?.aborted) spawnSync("stty", ["echo"], { stdio });
    fs.closeSync(terminal);
  }
}

/** @returns its socket; empty if it cannot be started */
async function startAgent(): Promise<string> {
  // The pipe closes when this process ends, even if it is killed. By itself, the agent would take up to 10 seconds to notice.
  const script = 'echo "$SSH_AUTH_SOCK"; read -r _; kill "$SSH_AGENT_PID"';
  // OpenSSH 10.1 would put the socket below HOME, which may be read-only, or too long for a socket.
  const agent = spawn("ssh-agent", ["-a", `/tmp/cdktf-mesos-agent.${randomUUID()}`, "sh", "-c", script], {
    detached: true,
    stdio: ["pipe", "pipe", "ignore"],
  });
  const socket = await new Promise<string>((resolve) => {
    agent.once("error", () => resolve(""));
    agent.stdout
      .once("data", (data: Buffer) => resolve(data.toString().trim()))
      .once("end", () => resolve(""));
  });
  if (socket === "") return "";
  agent.stdout.destroy();
  agent.unref();
  (agent.stdin as unknown as { unref(): void }).unref();
  return socket;
}
