import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { makeKeyPair } from "../../../simulation/aws/account/key-pair";
import type { LabMachine } from "../../../simulation/lab";
import type { LabPlace } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import { OWN_KEYS } from "../../../simulation/terraform/prepare-connections";
import { runScript } from "../lab-cluster";

/**
 * Starts an ssh-agent, which ends with the lab. Its private key is in no file, and the machine's `admin` then accepts no other.
 *
 * @returns the variables of a user who has that agent, and no `~/.ssh`
 */
export async function useAgentKey(
  { lab, directory }: LabPlace,
  machine: LabMachine,
): Promise<Record<string, string>> {
  const home = path.join(directory, OWN_KEYS);
  const [socket, publicKey] = [path.join(directory, "agent"), path.join(home, "user.pub")];
  lab.network.start(["ssh-agent", "-D", "-a", socket], { stdio: "ignore" });
  const key = makeKeyPair("user");
  const env = { PATH: process.env.PATH, SSH_AUTH_SOCK: socket };
  await within(30, "ssh-agent", () =>
    execFileSync("ssh-add", ["-"], { env, input: key.private, stdio: "pipe" }),
  );
  await runScript(machine, 'echo "$1" >~admin/.ssh/authorized_keys', key.public);
  fs.mkdirSync(home);
  fs.writeFileSync(publicKey, `${key.public}\n`);
  return {
    HOME: home,
    SSH_AUTH_SOCK: socket,
    CDKTF_MESOS_TEST_AGENT: "true",
    TF_VAR_private_key_file: publicKey,
  };
}
