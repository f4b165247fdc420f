/** The records of host keys, in the format of `lib/mesos/ssh/local-scripts/lib/host-keys.sh`. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { recordsFolder } from "../../cluster-client/ssh/ssh-args";

export interface HostKey {
  /** Such as `ssh-ed25519`. */
  readonly type: string;
  readonly base64: string;
  /** As `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
}

/** The keys in a file of the folder of records; none if it is missing. */
export function recordedKeys(name: string): HostKey[] {
  const file = path.join(recordsFolder(), name);
  const text = fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, "utf8") : "";
  return [...text.matchAll(/^[^#\s]\S* (\S+) (AAAA[\w+/=]+)/gm)].map(([, type = "", base64 = ""]) => {
    const hash = createHash("sha256").update(base64, "base64").digest("base64");
    return { type, base64, fingerprint: `SHA256:${hash.replace(/=+$/, "")}` };
  });
}

/** Names of the records that have a key. */
export function ownersOf({ base64 }: HostKey): string[] {
  return fs
    .readdirSync(recordsFolder())
    .filter((name) => !name.startsWith(".") && recordedKeys(name).some((key) => key.base64 === base64));
}

/**
 * Replaces a record at once, so that there is no moment in which any key would be trusted. It gets only the key that the user has
 * checked. The next deploy adds the machine's other keys, over a connection that this one verifies.
 */
export function writeRecord(name: string, { type, base64 }: HostKey): void {
  const draft = path.join(recordsFolder(), `.accepted-${process.pid}`);
  fs.writeFileSync(draft, `${name} ${type} ${base64}\n`, { flush: true });
  fs.renameSync(draft, path.join(recordsFolder(), name));
  fs.rmSync(refusalFile(name), { force: true });
}

/** Makes the next deploy read all keys of a machine again, even if it was seen a moment ago: one of another type may have changed. */
export function expireRecord(name: string): void {
  fs.utimesSync(path.join(recordsFolder(), name), 0, 0);
}

/** File in which a deploy notes how it has reached a machine whose key it refused. */
export function refusalFile(name: string): string {
  return path.join(recordsFolder(), ".refused", name);
}
