/** Asks a machine for its host keys. ssh-keyscan cannot do that through a bastion. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { pathOption } from "../../../client/cluster/ssh/ssh-path";
import { explainedRefusal, WITHOUT_LOGIN } from "../../../client/cluster/ssh/changed-host-key";
import { type HostKey, recordedKeys, recordsFolder } from "../../../client/cluster/ssh/records";
import { sshArgs } from "../../../client/cluster/ssh/ssh-args";
import { printable } from "../../../client/terminal/text";
import type { Machine } from "./machines";

/** The kinds of keys, as in the names of their files, with their algorithms. */
const ALGORITHMS = {
  ed25519: "ssh-ed25519",
  ecdsa: "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521",
  rsa: "rsa-sha2-512,rsa-sha2-256",
};

type Kind = keyof typeof ALGORITHMS;

const KINDS = Object.keys(ALGORITHMS) as Kind[];

export function kindOf({ type }: HostKey): Kind | undefined {
  return KINDS.find((kind) => type.includes(kind));
}

/**
 * The keys of a machine, each from a connection of its own. Like ssh, it asks for the recorded kinds first.
 *
 * @throws Error if the machine does not answer
 */
export function* shownKeys(
  { name, cluster, host }: Machine,
  recorded: readonly HostKey[],
): Generator<HostKey> {
  const scratch = `.shown-${process.pid}`;
  const file = path.join(recordsFolder(), scratch);
  for (const kind of new Set([...KINDS.filter((one) => recorded.map(kindOf).includes(one)), ...KINDS])) {
    // ssh takes the first value of an option. The bastion's key is verified as always.
    const options = [
      pathOption("UserKnownHostsFile", file),
      "StrictHostKeyChecking=accept-new",
      `HostKeyAlgorithms=${ALGORITHMS[kind]}`,
      "LogLevel=INFO",
    ].flatMap((option) => ["-o", option]);
    const args = [...WITHOUT_LOGIN, ...options, ...sshArgs(cluster, host, "own"), "true"];
    fs.writeFileSync(file, "");
    const { error, stderr } = spawnSync("ssh", args, { encoding: "utf8" });
    const [key] = recordedKeys(scratch);
    fs.rmSync(file);
    if (key !== undefined) yield key;
    else if (error || !stderr.includes("no matching host key type")) {
      const reason =
        error?.message ?? explainedRefusal(stderr).trim().split(/\r?\n/).map(printable).join("; ");
      throw new Error(`${name} could not be reached: ${reason}`);
    }
  }
}
