import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { namespaceFix } from "../../../client/system/namespaces";

/** A way to create and enter namespaces for mounts, processes, host name and network. */
export interface NamespaceMode {
  /** Name for error messages. */
  readonly name: string;
  /** Options of `unshare(1)`. */
  readonly unshare: readonly string[];
  /** Options of `nsenter(1)` besides the target. */
  readonly nsenter: readonly string[];
  /** Options of `nsenter(1)` to enter only the machine's network, and keep the host's files and processes. */
  readonly network: readonly string[];
  /** Whether machines have other user ids than that of root. */
  readonly hasAllUsers: boolean;
  /** Start of a command line that has the rights of a machine's root on the host's files. */
  readonly asRoot: readonly string[];
}

/** Also for the root of a user namespace. */
export const ROOT_MODE: NamespaceMode = {
  name: "namespaces as root",
  unshare: ["--mount", "--pid", "--uts", "--net"],
  nsenter: ["--mount", "--pid", "--uts", "--net"],
  network: ["--net"],
  hasAllUsers: true,
  asRoot: [],
};

const USER_MODE: NamespaceMode = {
  name: "user namespaces",
  unshare: ["--user", "--map-root-user", ...ROOT_MODE.unshare],
  nsenter: ["--user", "--preserve-credentials", ...ROOT_MODE.nsenter],
  network: ["--user", "--preserve-credentials", ...ROOT_MODE.network],
  hasAllUsers: false,
  asRoot: ["unshare", "--map-root-user"],
};

/** Needs `newuidmap`, a range in `/etc/subuid` and `/etc/subgid`, and util-linux 2.38. */
const SUBORDINATE_MODE: NamespaceMode = {
  ...USER_MODE,
  name: "user namespaces with subordinate ids",
  unshare: ["--map-auto", ...USER_MODE.unshare],
  hasAllUsers: true,
  asRoot: [...USER_MODE.asRoot, "--map-auto"],
};

/** Tries everything that setting up a machine does and a host may forbid. Harmless, because the mounts are private. */
const PROBE = [
  "set -e",
  "mount --bind /usr /usr",
  "mount -o remount,bind,ro /usr",
  "mount -t proc proc /proc",
  "mount --bind /dev/null /dev/null",
  "hostname rehearsal-probe",
  "ip link set lo up",
].join("\n");

/**
 * Finds a way to isolate machines that works on this host, by trying each.
 *
 * Reading the host's settings is not enough: it may allow `unshare` and refuse the mounts afterwards.
 *
 * @throws Error that names why each way was refused, and the fix
 * @see https://man7.org/linux/man-pages/man7/user_namespaces.7.html
 */
export async function namespaceMode(): Promise<NamespaceMode> {
  requireLinux(process.platform);

  const refusals: string[] = [];
  for (const mode of modesFor(process.getuid?.())) {
    const refusal = await namespaceRefusal(mode);
    if (refusal === undefined) return mode;
    if (mode !== SUBORDINATE_MODE) refusals.push(`${mode.name}: ${JSON.stringify(refusal)}`);
  }
  throw new Error(refusalMessage(refusals));
}

/**
 * Ways to try, the preferred one first.
 *
 * @param uid the caller's user id, undefined where there is none
 */
export function modesFor(uid: number | undefined): NamespaceMode[] {
  return uid === 0 ? [ROOT_MODE, USER_MODE] : [SUBORDINATE_MODE, USER_MODE];
}

/**
 * Refuses any system without Linux namespaces.
 *
 * @param platform as in `process.platform`
 * @throws Error that names the platform and the fix
 */
export function requireLinux(platform: string): void {
  if (platform === "linux") return;
  throw new Error(
    `rehearsal: its machines need Linux namespaces, got platform ${JSON.stringify(platform)}; ` +
      "run it on Linux, in WSL 2 or in a Linux virtual machine",
  );
}

/**
 * Error message for a host that forbids every way.
 *
 * @param refusals one text for each way that was tried
 */
export function refusalMessage(refusals: readonly string[]): string {
  return `rehearsal: this host does not allow isolated machines, got ${refusals.join(" and ")}; ${namespaceFix()}`;
}

async function namespaceRefusal(mode: NamespaceMode): Promise<string | undefined> {
  const args = [...mode.unshare, "--fork", "--kill-child", "bash", "-c", PROBE];
  try {
    await promisify(execFile)("unshare", args, { timeout: 10_000, killSignal: "SIGKILL" });
    return undefined;
  } catch (error) {
    const { stderr, message } = error as { stderr?: string; message: string };
    return (stderr?.trim().split("\n")[0] || message).trim();
  }
}
