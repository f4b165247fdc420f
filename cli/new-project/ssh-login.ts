/** Finds out how ssh would log in to a host, because deploys do not read its configuration. */
import * as fs from "node:fs";
import { isIPv4 } from "node:net";
import * as os from "node:os";
import * as path from "node:path";
import { pathOption, sshPath } from "../../client/cluster/ssh/ssh-path";
import { proxyOption } from "../../client/cluster/ssh/ssh-args";
import { agentSocket, keysIn } from "../../client/ssh-keys/user-agents";
import { shellWord } from "../../lib/contracts/shell-word";
import { type Destination, readDestination } from "./cluster-options";
import { agentKey, type KeyFile, keyFile, keysAmong, projectKey, type ProjectKey } from "./key-file";
import type { Surroundings } from "./surroundings";

/** The key that a user without one is asked to create. */
export const USUAL_KEY = "~/.ssh/id_ed25519";

/** Number of keys that one login offers. sshd ends it after 6 wrong ones, and may block you after a few failed logins. */
const KEYS_AT_ONCE = 5;

/** A host with the settings that ssh has for it. */
export interface SshTarget extends Required<Destination> {
  /** The keys that it might accept, the most usable first. */
  readonly keys: readonly [KeyFile, ...KeyFile[]];
  /** `ProxyJump`, if that is one host. */
  readonly jump?: Destination;
  /** Whether it has any `ProxyJump` or `ProxyCommand`. */
  readonly hasProxy: boolean;
}

/** All that a deploy needs to log in. */
export interface Login extends Required<Destination>, ProjectKey {}

/** The result of trying to log in. */
export interface Visit {
  readonly key: KeyFile;
  /** This computer's address as the host sees it. */
  readonly client?: string;
  /** Whether the host accepted `key`. */
  readonly isAccepted?: boolean;
  /** Whether the host answered, and refused `key`. */
  readonly isRefused?: boolean;
}

/**
 * Asks `ssh -G`, which connects to nothing.
 *
 * @param key replaces the keys of the configuration
 * @throws Error if a cluster cannot have that host or user
 */
export async function sshTarget(
  given: Destination,
  key: string | undefined,
  { run, env }: Surroundings,
): Promise<SshTarget> {
  const lines = (await run("ssh", ["-G", ...argumentsFor(given)])).stdout.split("\n");
  const all = (name: string) =>
    lines.filter((line) => line.startsWith(`${name} `)).map((line) => line.slice(name.length + 1));
  const [host = given.host] = all("hostname");
  const [user = given.user ?? os.userInfo().username] = all("user");
  const [port = String(given.port ?? 22)] = all("port");
  if (readDestination(`${user}@${host}:${port}`) === undefined || /_|[.-]$/.test(host)) {
    throw new Error(
      `--host must lead to a user and an IPv4 address or a host name, got ${JSON.stringify(`${user}@${host}`)}; write it like admin@203.0.113.7`,
    );
  }
  const tokens: Partial<Record<string, string>> = { d: "~", h: host, n: given.host, p: port, r: user };
  const files = all("identityfile")
    .map((file) =>
      file.replace(/%(.)/g, (token, letter: string) => tokens[letter] ?? token).replace(/\.pub$/, ""),
    )
    // A hardware token wants a touch for each of the many logins.
    .filter((file) => !file.endsWith("_sk"));
  const held = keysIn(agentSocket(all("identityagent")[0] ?? "SSH_AUTH_SOCK", env));
  const found = [
    ...files.map((file) => keyFile(file, held)),
    ...(all("identitiesonly")[0] === "yes" ? [] : held.map(agentKey)),
  ];
  const [first = keyFile(key ?? USUAL_KEY, held), ...others] = key === undefined ? keysAmong(found) : [];
  const jump = readDestination(all("proxyjump").join().replace(/[[\]]/g, ""));
  const hasProxy = [...all("proxyjump"), ...all("proxycommand")].length > 0;
  return { host, user, port: Number(port), keys: [first, ...others], jump, hasProxy };
}

/** Logs in with one key after another, as a deploy would. It changes nothing, and the host may be unreachable. */
export async function visit(target: SshTarget, around: Surroundings): Promise<Visit> {
  const { keys, hasProxy, jump } = target;
  const among = (wanted: string) => keys.filter(({ state }) => state === wanted);
  const [ready, held] = [among("ready"), among("held")];
  const untried = keys[ready.length + held.length];
  // A jump host hides the user's address, so a login through it only serves to choose among an agent's keys.
  if (untried === keys[0] || (hasProxy && (jump === undefined || held.length === 0))) return { key: keys[0] };
  around.print(`trying to log in to ${target.user}@${target.host}`);
  const offers = ready.map((key) => [key]);
  while (held.length > 0) offers.push(held.splice(0, KEYS_AT_ONCE));
  for (const offer of offers) {
    const result = await logIn(target, offer as [KeyFile], around);
    if (!result.isRefused) return result;
  }
  return untried === undefined ? { key: keys[0], isRefused: true } : { key: untried };
}

/** @param keys one file, or several keys of one agent */
async function logIn(
  target: SshTarget,
  keys: SshTarget["keys"],
  { run }: Pick<Surroundings, "run">,
): Promise<Visit> {
  const { jump } = target;
  const agent = keys[0].held?.socket;
  const options = [
    ...["BatchMode=yes", "ConnectTimeout=4", "IdentitiesOnly=yes"],
    ...(agent === undefined
      ? ["IdentityAgent=none"]
      : [pathOption("IdentityAgent", agent), "LogLevel=DEBUG1"]),
    // ssh checks both files, and adds a new host to the first.
    ...["StrictHostKeyChecking=accept-new", "UserKnownHostsFile=/dev/null ~/.ssh/known_hosts"],
    ...(jump === undefined ? [] : [proxyOption(["-q", "-o", "BatchMode=yes", ...argumentsFor(jump)])]),
  ].flatMap((option) => ["-o", option]);
  using folder = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "cdktf-mesos-keys-"));
  const files = keys.map(({ file, held }, index) => {
    if (held === undefined) return sshPath(file);
    fs.writeFileSync(`${folder.path}/${index}.pub`, `${held.line}\n`);
    return `${folder.path}/${index}.pub`;
  });
  const identities = files.flatMap((file) => ["-i", file]);
  const login = ["-4", "-n", "-F", "/dev/null", ...options, ...identities, ...argumentsFor(target)];
  const { stdout, stderr } = await run("ssh", [...login, "printenv SSH_CONNECTION"]);
  // ssh prints this before the agent signs, for which a password manager may wait longer than we do
  const accepted = keys.find((_, index) => stderr.includes(`Server accepts key: ${files[index]} `));
  const key = accepted ?? keys[0];
  const [, client = ""] = /^([\d.]+) \d+ \S+ \d+$/m.exec(stdout) ?? [];
  if (isIPv4(client)) return { key, isAccepted: true, client: jump === undefined ? client : undefined };
  if (accepted !== undefined) return { key, isAccepted: true };
  // a server with a lower limit has not seen all keys
  const seen = stderr.split("Offering public key: ").length - 1;
  const [next, ...rest] = keys.slice(Math.max(seen, 1));
  const isCut = stderr.includes("Too many authentication failures");
  if (isCut && next !== undefined) return await logIn(target, [next, ...rest], { run });
  return { key, isRefused: isCut || stderr.includes("Permission denied (") };
}

/** @throws Error if the key can never be used */
export function loginTo({ host, user, port }: SshTarget, { key, isRefused }: Visit): Login {
  const copy = (word: string) =>
    `ssh-copy-id ${key.file.endsWith(".pub") ? "-f " : ""}-i ${word}${port === 22 ? "" : ` -p ${port}`} ${user}@${host}`;
  const { privateKeyFile, todo } = projectKey(
    key,
    (word) => `test -e ${word} || ssh-keygen -t ed25519 -N '' -f ${word}; ${copy(word)}`,
  );
  const refusal = `${host} refuses the key ${privateKeyFile} for ${user}. Run:\n  ${copy(shellWord(key.file))}`;
  return { host, user, port, privateKeyFile, todo: isRefused ? refusal : todo };
}

function argumentsFor({ host, user, port }: Destination): string[] {
  return [
    ...(user === undefined ? [] : ["-l", user]),
    ...(port === undefined ? [] : ["-p", String(port)]),
    "--",
    host,
  ];
}
