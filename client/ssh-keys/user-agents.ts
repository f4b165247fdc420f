/** Finds keys in the user's own ssh-agents. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { SIMULATED_VARIABLE } from "../../lib/contracts/simulated-shell";
import { expandHome, type Key, PUBLIC_KEY, textOf } from "./read-key";

/** Time limit for an agent's list of keys, in milliseconds. A password manager may wait until it is unlocked. */
const TIME_LIMIT_MS = 60_000;

/** Lists the sockets of the user's agents for the provisioners, one a line. */
export const USER_AGENTS_VARIABLE = "CDKTF_MESOS_USER_AGENTS";

/** Has the socket of the agent that our commands give to Terraform, if they know that it has only the keys of the stack. */
export const STACK_AGENT_VARIABLE = "CDKTF_MESOS_STACK_AGENT";

/** Tests set this variable, so that a rehearsal or the lab uses their ssh-agent. */
const TEST_AGENT = "CDKTF_MESOS_TEST_AGENT";

/** Whether this is a simulation, whose own key replaces those of the user. */
export function ignoresAgents(): boolean {
  return Boolean(process.env[SIMULATED_VARIABLE]) && !process.env[TEST_AGENT];
}

/** A key in an ssh-agent. */
export interface AgentKey {
  readonly socket: string;
  /** The public key as a line of a `.pub` file. */
  readonly line: string;
  /** The same in the form of the SSH protocol. */
  readonly blob: Buffer;
  readonly comment: string;
}

/** The keys of an agent; none if it does not answer. */
export function keysIn(socket: string | undefined): AgentKey[] {
  if (!socket) return [];
  const env = { ...process.env, SSH_AUTH_SOCK: socket };
  const { status, stdout } = spawnSync("ssh-add", ["-L"], { env, encoding: "utf8", timeout: TIME_LIMIT_MS });
  return (status === 0 ? stdout.split("\n") : []).flatMap((line) => {
    const [key, base64 = ""] = PUBLIC_KEY.exec(line) ?? [];
    return key === undefined
      ? []
      : { socket, line, blob: Buffer.from(base64, "base64"), comment: line.slice(key.length + 1) };
  });
}

/** Whether an agent's key is that of a file. ssh-add names a key in PEM form after its file. */
export function isSameKey({ known, path: file }: Key, { blob, comment }: AgentKey): boolean {
  const real = (one: string) => attempt(() => fs.realpathSync(one)) ?? one;
  return known?.includes(blob) ?? real(comment) === real(file);
}

/** Asks one agent after another, until one has the key. */
export function findAgentKey(
  key: Key,
  sockets: readonly (string | undefined)[] = userAgents(process.env),
): AgentKey | undefined {
  for (const socket of sockets) {
    const found = keysIn(socket).find((agentKey) => isSameKey(key, agentKey));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * The sockets of `SSH_AUTH_SOCK` and of every `IdentityAgent` in `~/.ssh/config`. `ssh -G` would miss those of a `Host` with a nickname,
 * because a cluster knows only addresses.
 */
export function userAgents(env: NodeJS.ProcessEnv): string[] {
  const written = ["SSH_AUTH_SOCK", ...agentsInConfig(expandHome("~/.ssh/config"), new Set())];
  return [...new Set(written.flatMap((one) => agentSocket(one, env) ?? []))];
}

/** The socket that a value of `IdentityAgent` means. */
export function agentSocket(written: string, env: NodeJS.ProcessEnv): string | undefined {
  if (written === "none") return undefined;
  if (written === "SSH_AUTH_SOCK") return env.SSH_AUTH_SOCK;
  return expandHome(written.replace(/^%d/, "~"))
    .replace(/%[iu]/g, (token) => String(os.userInfo()[token === "%i" ? "uid" : "username"]))
    .replace(/\$\{?(\w+)\}?/g, (_, name: string) => env[name] ?? "");
}

function agentsInConfig(file: string, seen: Set<string>): string[] {
  if (seen.has(file)) return [];
  seen.add(file);
  return [...textOf(file).matchAll(/^[ \t]*(IdentityAgent|Include)[ \t=]+(.+)/gim)].flatMap(
    ([, option = "", rest = ""]) => {
      const args = (rest.match(/"[^"]*"|'[^']*'|#.*|(?:\\ |\S)+/g) ?? [])
        .filter((arg) => !arg.startsWith("#"))
        .map((arg) => arg.replace(/^["']|["']$|\\(?= )/g, ""));
      if (option.toLowerCase() !== "include") return args;
      return args
        .flatMap((arg) => filesLike(path.resolve(expandHome("~/.ssh"), expandHome(arg))))
        .flatMap((included) => agentsInConfig(included, seen));
    },
  );
}

/** The files that match a path with `*` or `?` in its last part. */
function filesLike(pattern: string): string[] {
  const { dir, base } = path.parse(pattern);
  const name = new RegExp(`^${RegExp.escape(base).replaceAll("\\?", ".").replaceAll("\\*", ".*")}$`);
  return (
    attempt(() => fs.readdirSync(dir))?.flatMap((one) => (name.test(one) ? path.join(dir, one) : [])) ?? []
  );
}
