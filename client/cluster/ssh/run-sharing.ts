/**
 * The provisioners of one Terraform run share their logins. That only saves time: if a connection is missing, full or broken, ssh logs in
 * by itself. The sockets are in a folder for this user and this process of Terraform, so every run checks the keys again.
 */
import { spawn } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../../lib/contracts/existence";
import { succeeds } from "../../../lib/contracts/attempt";
import { sha256 } from "../../../lib/contracts/hash";
import { expandHome, textOf } from "../../ssh-keys/read-key";
import { isLockedByOther, tryLock, unlock } from "../../system/process-lock";
import type { Login, Route } from "./login";
import { recordText } from "./records";
import { CLOSE_LOGINS, SHARED_LOGINS, type SharedLogin, OPENING } from "./sharing";

/** sshd allows 10 sessions on a connection (MaxSessions). A provisioner has one on each machine, and its last may still be closing. */
const SLOTS_PER_CONNECTION = 8;
const POLL_MS = 50;

/** A connection that a session may use. */
export interface SharedConnection {
  readonly socket: string;
  /** The options of ssh for it. */
  readonly options: readonly string[];
}

/** A numbered slot that a running provisioner locks. It limits how many share one connection. */
export class ProvisionerSlot {
  /** @param group number of the connection that this provisioner uses on each machine */
  private constructor(
    public readonly folder: string,
    private readonly group: number,
  ) {}

  /**
   * Takes the first free slot. Each is a lock, which is free again when its process has ended.
   *
   * @returns undefined if the folder cannot be used
   */
  public static take(terraformPid: number): ProvisionerSlot | undefined {
    // Not in TMPDIR or the home directory: the path of a socket has at most 104 bytes, and network drives have no sockets.
    const folder = `/tmp/cdktf-mesos-ssh-${process.getuid?.()}-${terraformPid}`;
    const isNew = succeeds(() => fs.mkdirSync(folder, { mode: 0o700 }));
    if (!ownFile(folder)?.isDirectory()) return undefined;
    let slot = 0;
    while (!tryLock(`${folder}/seat-${slot}`)) if (!exists(`${folder}/seat-${slot++}`)) return undefined;
    if (isNew) {
      // Terraform waits for every process that has its output open.
      spawn("bash", [CLOSE_LOGINS, folder, `${terraformPid}`], { cwd: "/", detached: true, stdio: "ignore" })
        .on("error", () => undefined)
        .unref();
    }
    return new ProvisionerSlot(folder, Math.floor(slot / SLOTS_PER_CONNECTION));
  }

  /** Does some work under a named lock that all provisioners of the run share. */
  public async withLock<T>(name: string, work: () => Promise<T>): Promise<T> {
    const lock = path.join(this.folder, `${name}.turn`);
    while (exists(this.folder) && !tryLock(lock)) await sleep(5 * POLL_MS);
    return work().finally(() => unlock(lock));
  }

  /** The connection for a route. It waits while another provisioner opens it: many begin at once, and each would log in. */
  public async connection(route: Route): Promise<SharedConnection | undefined> {
    if (!exists(this.folder)) return undefined;
    const shared = this.group === 0 ? commandConnection(route.machine) : undefined;
    if (shared !== undefined) return shared;
    // The route has the name of the record, so a machine that replaces another at its address gets its own connection.
    const hash = sha256(JSON.stringify(route)).slice(0, 12);
    const socket = path.join(this.folder, `${hash}-${this.group}.socket`);
    const opener = `${socket}.opener`;
    // A session of this provisioner may stay open until the next one has ended.
    if (!exists(socket) && !tryLock(opener))
      while (!exists(socket) && isLockedByOther(opener)) await sleep(POLL_MS);
    return { socket, options: [...OPENING, `ControlPath=${socket}`] };
  }
}

/** Call it when a session has ended. If it could not open the connection, those that wait try by themselves. */
export function leaveConnection({ socket }: SharedConnection): void {
  unlock(`${socket}.opener`);
}

/** The connection with exactly this login that the command around Terraform shares. Only that command opens or closes it. */
export function commandConnection(login: Login): SharedConnection | undefined {
  const list = process.env[SHARED_LOGINS];
  if (!list || !ownFile(list) || recordText(login.record) === "") return undefined;
  const lines = fs.readFileSync(list, "utf8").split("\n");
  const [socket] =
    lines
      .map((line) => line.split("\t") as SharedLogin)
      .find(
        ([socket, address, record, user, port, keyFile]) =>
          [address, record, user, port].join() ===
            [login.address, login.record, login.user, login.port].join() &&
          ownFile(socket)?.isSocket() &&
          isSameKey(expandHome(keyFile), expandHome(login.keyFile)),
      ) ?? [];
  return socket === undefined
    ? undefined
    : { socket, options: ["ControlMaster=no", `ControlPath=${socket}`] };
}

function isSameKey(one: string, other: string): boolean {
  return one === other || (textOf(one) !== "" && textOf(one) === textOf(other));
}

function ownFile(file: string): fs.Stats | undefined {
  const found = fs.lstatSync(file, { throwIfNoEntry: false });
  return found?.uid === process.getuid?.() ? found : undefined;
}
