/** Finds out how ssh would log in to a host, because deploys do not read its configuration. */
import { isIPv4 } from "node:net";
import * as os from "node:os";
import { shellWord } from "../terminal/shell-word";
import { type Destination, readDestination } from "./cluster-options";
import { type KeyFile, keyFile, keysAmong, projectKey, type ProjectKey } from "./key-file";
import type { Surroundings } from "./surroundings";

/** The key that a user without one is asked to create. */
export const USUAL_KEY = "~/.ssh/id_ed25519";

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
  { run }: Surroundings,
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
  const tokens: Partial<Record<string, string>> = {
    "%d": "~",
    "%h": host,
    "%n": given.host,
    "%p": port,
    "%r": user,
  };
  const files = all("identityfile")
    .map((file) => file.replace(/%./g, (token) => tokens[token] ?? token).replace(/\.pub$/, ""))
    // Terraform cannot use a hardware token.
    .filter((file) => !file.endsWith("_sk"));
  const [first = keyFile(key ?? USUAL_KEY), ...others] = key === undefined ? keysAmong(files) : [];
  const jump = readDestination(all("proxyjump").join().replace(/[[\]]/g, ""));
  const hasProxy = [...all("proxyjump"), ...all("proxycommand")].length > 0;
  return { host, user, port: Number(port), keys: [first, ...others], jump, hasProxy };
}

/** Logs in with one key after another, as a deploy would. It changes nothing, and the host may be unreachable. */
export async function visit(target: SshTarget, { run, print }: Surroundings): Promise<Visit> {
  const { keys, hasProxy } = target;
  if (hasProxy || keys[0].state !== "ready") return { key: keys[0] };
  print(`trying to log in to ${target.user}@${target.host}`);
  const options = [
    ...["BatchMode=yes", "ConnectTimeout=4", "IdentitiesOnly=yes", "IdentityAgent=none"],
    // ssh checks both files, and adds a new host to the first.
    ...["StrictHostKeyChecking=accept-new", "UserKnownHostsFile=/dev/null ~/.ssh/known_hosts"],
  ].flatMap((option) => ["-o", option]);
  for (const key of keys) {
    if (key.state !== "ready") return { key };
    const login = ["-4", "-n", "-F", "/dev/null", ...options, "-i", key.file, ...argumentsFor(target)];
    const { stdout, stderr } = await run("ssh", [...login, "printenv SSH_CONNECTION"]);
    const [, client = ""] = /^([\d.]+) \d+ \S+ \d+$/m.exec(stdout) ?? [];
    if (isIPv4(client)) return { key, client };
    if (!stderr.includes("Permission denied (")) return { key };
  }
  return { key: keys[0], isRefused: true };
}

/** @throws Error if the key can never be used */
export function loginTo({ host, user, port }: SshTarget, { key, isRefused }: Visit): Login {
  const copy = (word: string) => `ssh-copy-id -i ${word}${port === 22 ? "" : ` -p ${port}`} ${user}@${host}`;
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
