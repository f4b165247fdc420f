import * as fs from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab";
import { makeKeyPair } from "../../../simulation/aws/account/key-pair";
import { OWN_KEYS } from "../../../simulation/terraform/prepare-connections";
import { runScript } from "../lab-cluster";

/** A login as cdktf.json has it. */
export interface OwnLogin {
  readonly port: number;
  readonly user: string;
  readonly privateKeyFile: string;
}

/**
 * Restricts SSH on a machine to this user, this port and a new key.
 *
 * @param directory folder of the lab
 */
export async function giveLogin(
  machine: LabMachine,
  directory: string,
  user: string,
  port: number,
): Promise<OwnLogin> {
  const key = makeKeyPair(user);
  const privateKeyFile = path.join(directory, OWN_KEYS, `${user}'s key`);
  fs.mkdirSync(path.dirname(privateKeyFile), { recursive: true });
  fs.writeFileSync(privateKeyFile, key.private, { mode: 0o600 });
  const script = fs.readFileSync(path.join(__dirname, "own-login.sh"), "utf8");
  await runScript(machine, script, user, String(port), key.public);
  return { port, user, privateKeyFile };
}

/** Allows sudo for a user, and runs it once: its first use writes a file, which must not count as a change. */
export async function allowSudo(machine: LabMachine, { user }: OwnLogin): Promise<void> {
  const script =
    'echo "$1 ALL=(ALL) NOPASSWD:ALL" >"/etc/sudoers.d/$1" && su --login "$1" --command "sudo true"';
  await runScript(machine, script, user);
}
