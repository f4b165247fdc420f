/**
 * The recorded host keys: a file in the form of known_hosts for each machine. Its name is the machine's instance id, so a machine that
 * was replaced has another. Hosts of your own have their name or address, and bastions their address and port.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { HOST_KEYS_FOLDER } from "../../../lib/contracts/file-paths";
import { writeWhole } from "../../system/write-whole";
import type { Login, Route } from "./login";

export interface HostKey {
  /** Such as `ssh-ed25519`. */
  readonly type: string;
  readonly base64: string;
  /** As `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
}

/** Begins the first line of a record that has all keys of its machine. The place at which the machine answered follows. */
export const ALL_KEYS_AT = "# all host keys, as the machine told them at ";

export function recordsFolder(): string {
  return path.join(os.homedir(), HOST_KEYS_FOLDER);
}

export function recordFile(name: string): string {
  return path.join(recordsFolder(), name);
}

/** The text of a file in the folder of records; empty if it is missing. */
export function recordText(name: string): string {
  const file = recordFile(name);
  return fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, "utf8") : "";
}

export function recordedKeys(name: string): HostKey[] {
  return keysIn(recordText(name));
}

/** The keys in lines of known_hosts, without those of authorities and revoked ones. */
export function keysIn(text: string): HostKey[] {
  return [...text.matchAll(/^[^#@\s]\S* (\S+) (AAAA[\w+/=]+)/gm)].map(([, type = "", base64 = ""]) => {
    const hash = createHash("sha256").update(base64, "base64").digest("base64");
    return { type, base64, fingerprint: `SHA256:${hash.replace(/=+$/, "")}` };
  });
}

/** The lines of a record with these keys. */
export function recordLines(name: string, keys: readonly HostKey[]): string {
  return [...new Set(keys.map(({ type, base64 }) => `${name} ${type} ${base64}\n`))].sort().join("");
}

export function isOnAws(record: string): boolean {
  return /^i-[0-9a-f]+$/.test(record);
}

/** The keys that the user's own ssh expects of a machine, or the one that the user has accepted in their place. */
export function keysKnownToUser(login: Login): HostKey[] {
  const keys = keysInKnownHosts(login);
  const accepted = recordText(`.accepted/${login.record}`);
  return keys.length > 0 && accepted.startsWith(inPlaceOf(keys)) ? keysIn(accepted) : keys;
}

/** Records only the key that the user has checked. The next deploy adds the others, over a connection that this one verifies. */
export function acceptKey(login: Login, key: HostKey): void {
  const overruled = keysInKnownHosts(login);
  // This outlasts the record, which goes when the host is cleaned, as during a recovery.
  if (overruled.length > 0)
    replaceFile(`.accepted/${login.record}`, inPlaceOf(overruled) + recordLines(login.record, [key]));
  writeRecord(login.record, [key]);
}

function inPlaceOf(keys: readonly HostKey[]): string {
  return `# in place of ${keys.map(({ fingerprint }) => fingerprint).join(" ")}\n`;
}

/** AWS gives the addresses of old machines to new ones. A record with a dot in front is a draft, for which any key will do. */
function keysInKnownHosts({ address, port, record }: Login): HostKey[] {
  const file = path.join(os.homedir(), ".ssh/known_hosts");
  if (isOnAws(record) || record.startsWith(".") || !exists(file)) return [];
  const host = (port === "22" ? address : `[${address}]:${port}`).toLowerCase();
  // The names in the file may be hashed, or patterns.
  const { error, status, stdout, stderr } = spawnSync("ssh-keygen", ["-F", host, "-f", file], {
    encoding: "utf8",
  });
  // 1 means that the file lacks the host.
  if (status === 0 || status === 1) return keysIn(stdout.replace(/[ \t]+/g, " "));
  throw new Error(
    `cannot check the key of ${address} against ${file}: ${error?.message ?? stderr.trim()}; make the file readable, and install ssh-keygen`,
  );
}

/** The keys of which a machine must show one. If there are none, its first key is trusted. */
export function expectedKeys(login: Login): HostKey[] {
  const recorded = recordedKeys(login.record);
  return recorded.length > 0 ? recorded : keysKnownToUser(login);
}

/** Names of the records that have a key. */
export function ownersOf({ fingerprint }: Pick<HostKey, "fingerprint">): string[] {
  return fs
    .readdirSync(recordsFolder())
    .filter(
      (name) => !name.startsWith(".") && recordedKeys(name).some((key) => key.fingerprint === fingerprint),
    );
}

/** Replaces a file in the folder of records at once, so that there is no moment in which any key would be trusted. */
export function replaceFile(name: string, text: string): void {
  writeWhole(recordFile(name), text, { flush: true });
}

/** @param place where the machine has listed all its keys. Without it, the next deploy adds the others */
export function writeRecord(name: string, keys: readonly HostKey[], place?: string): void {
  replaceFile(name, (place === undefined ? "" : `${ALL_KEYS_AT}${place}\n`) + recordLines(name, keys));
  fs.rmSync(recordFile(`.refused/${name}`), { force: true });
}

/** Where the machine of a record has listed all its keys, if it has. */
export function recordedPlace(name: string): string | undefined {
  const heading = recordText(name)
    .split("\n")
    .find((line) => line.startsWith(ALL_KEYS_AT));
  return heading?.slice(ALL_KEYS_AT.length);
}

/** Makes the next deploy read all keys of a machine again, even if it was seen a moment ago: one of another type may have changed. */
export function expireRecord(name: string): void {
  fs.utimesSync(recordFile(name), 0, 0);
}

/** Notes the way to a machine that may be refused, for `accept-host-key`, because a deploy that has failed may leave no output with it. */
export function noteRoute({ machine, bastion }: Route): void {
  const via = bastion ? [bastion.address, bastion.port, bastion.user, bastion.keyFile] : [];
  replaceFile(
    `.refused/${machine.record}`,
    `${[machine.address, machine.port, machine.user, ...via].join("\n")}\n`,
  );
}

/** The way to a machine whose key a deploy has refused. It has no key for the machine itself. */
export function refusedRoute(record: string): Route | undefined {
  const [address, port = "", user = "", host, hostPort = "", hostUser = "", keyFile = ""] = recordText(
    `.refused/${record}`,
  ).split("\n");
  if (!address) return undefined;
  const bastion = host
    ? { address: host, port: hostPort, user: hostUser, keyFile, record: `${host}:${hostPort}` }
    : undefined;
  return { machine: { address, port, user, keyFile, record }, bastion };
}
