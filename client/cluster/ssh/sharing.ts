/**
 * The sessions of one command share a login to each machine, through OpenSSH's control sockets. If a connection is missing, full or
 * broken, ssh logs in by itself. No connection outlives the command, so every command checks the keys again.
 */
import { spawn, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import type { Login } from "./login";

/**
 * - `own`: a login of its own.
 * - `join`: uses the shared connection if that is open.
 * - `open`: also opens it. ssh then hides the errors of a proxy, so the caller must be able to try again with its own login. It must
 *   run outside the terminal: the proxy stays in its process group, where Ctrl-C would end the connection of all sessions.
 */
export type Sharing = "own" | "join" | "open";

/** Options with which ssh shares nothing. */
export const UNSHARED = ["ControlMaster=no", "ControlPath=none"];

export const CLOSE_LOGINS = path.join(__dirname, "../bin/close-logins");

/** How long a connection without sessions stays open, in seconds. */
const IDLE_SEC = 60;

/** Options with which ssh opens the shared connection, if that is missing. */
export const OPENING = ["ControlMaster=auto", `ControlPersist=${IDLE_SEC}`];

/** ssh could not create its socket, and has run nothing. */
export const NO_SOCKET = /^(?:unix_listener|muxserver_listen)/m;

/** Names a file in which a command lists its connections for the provisioners, each as a line with tabs. */
export const SHARED_LOGINS = "CDKTF_MESOS_SSH_LOGINS";
export type SharedLogin = [
  socket: string,
  address: string,
  record: string,
  user: string,
  port: string,
  keyFile: string,
];

/** Paths of the sockets, by login. */
const sockets = new Map<string, string>();
let folder: string | undefined;
let isEnabled = true;

/** The options of ssh for a session, and whether it needs no new login. */
export function sharingOptions(login: Login, sharing: Sharing): { options: string[]; isOpen: boolean } {
  if (sharing === "own" || !isEnabled) return { options: UNSHARED, isOpen: false };
  const socket = sharing === "open" ? socketFor(login) : sockets.get(lineOf(login));
  const isOpen = socket !== undefined && exists(socket);
  if (socket === undefined || (sharing === "join" && !isOpen)) return { options: UNSHARED, isOpen };
  return { options: [...(isOpen ? ["ControlMaster=no"] : OPENING), `ControlPath=${socket}`], isOpen };
}

/** Whether an ssh with these arguments may open a shared connection. That may be only the bastion's, if the machine's key is not recorded. */
export function isOpening(args: readonly string[]): boolean {
  return args.some((arg) => arg.includes("ControlMaster=auto"));
}

/** The socket in the arguments of an ssh, if it shares its login. */
export function socketIn(args: readonly string[]): string | undefined {
  return [...sockets.values()].find((socket) => args.includes(`ControlPath=${socket}`));
}

/** Whether the connection of a socket has ended. */
export function isClosed(socket: string): boolean {
  // Without the proxy, ssh would connect to a host named "any" if the socket closes before it answers.
  const args = ["-F", "none", "-o", "ProxyCommand=false", "-S", socket, "-O", "check", "any"];
  return spawnSync("ssh", args).status !== 0;
}

/** Gives all later sessions logins of their own. */
export function stopSharing(): void {
  isEnabled = false;
}

/** Closes all shared connections, and opens none during some work. After a reboot, ssh may need a minute to notice that one is dead. */
export async function withOwnLogins<T>(work: () => Promise<T>): Promise<T> {
  const wasEnabled = isEnabled;
  stopSharing();
  if (folder !== undefined) spawnSync("bash", [CLOSE_LOGINS, folder], { stdio: "ignore" });
  folder = undefined;
  sockets.clear();
  try {
    return await work();
  } finally {
    isEnabled = wasEnabled;
  }
}

function lineOf({ address, record, user, port, keyFile }: Login): string {
  return [address, record, user, port, keyFile].join("\t");
}

/** Chooses the path of a socket, and lists it for the provisioners. Undefined if /tmp is not writable. */
function socketFor(login: Login): string | undefined {
  const key = lineOf(login);
  if (sockets.has(key)) return sockets.get(key);
  try {
    folder ??= createFolder();
    const [socket, list] = [`${folder}/${sockets.size}.socket`, `${folder}/logins`];
    fs.appendFileSync(list, `${socket}\t${key}\n`);
    process.env[SHARED_LOGINS] = list;
    sockets.set(key, socket);
    return socket;
  } catch {
    return undefined;
  }
}

function createFolder(): string {
  // Not in TMPDIR or the home directory: the path of a socket has at most 104 bytes, and network drives have no sockets.
  const created = fs.mkdtempSync("/tmp/cdktf-mesos-logins-");
  // The pipe closes when this process ends, even if it is killed.
  const closer = spawn("bash", [CLOSE_LOGINS, created], {
    cwd: "/",
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  closer.on("error", stopSharing).unref();
  (closer.stdin as Socket).unref();
  return created;
}
