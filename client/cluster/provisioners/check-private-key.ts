/** Refuses a private key that cannot log in, and a user who cannot run ssh, before Terraform creates any machine. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../../lib/contracts/existence";
import type { ProvisionerInputs } from "../../../lib/contracts/provisioner-inputs";
import { expandHome, readKey } from "../../ssh-keys/read-key";
import { findAgentKey } from "../../ssh-keys/user-agents";
import { progress } from "../../terminal/print";
import { isAgentKey, loadKey, refuseForeignKeys, requireInAgent, requireOpenSsh } from "./keys";

/** The same deploy may write the key. */
const WAIT_SEC = 30;

export async function checkPrivateKey(input: ProvisionerInputs["check-private-key"]): Promise<void> {
  const { file, others = [] } = input;
  requireOpenSsh();
  checkUser();
  for (const one of [file, ...others]) {
    await awaitFile(one);
    if (isAgentKey(one)) {
      requireInAgent(one);
      continue;
    }
    const [kind = ""] = (await loadKey(one)).line.split(" ");
    if (one === file && !/^(?:ssh-ed25519$|ssh-rsa$|ecdsa-)/.test(kind))
      throw new Error(
        `the private key file ${file} is of the kind ${kind}, which EC2 does not take; make another: ssh-keygen -t ed25519 -N '' -f ~/.ssh/NAME`,
      );
  }
  if ([file, ...others].some(isAgentKey)) refuseForeignKeys([file, ...others]);
}

async function awaitFile(file: string): Promise<void> {
  for (let waited = 0; waited < WAIT_SEC && !exists(expandHome(file)); waited++) {
    const half = readKey(file);
    if (half !== undefined && findAgentKey(half, [process.env.SSH_AUTH_SOCK])) return;
    if (waited === 0) progress(`waiting ${WAIT_SEC} seconds for the private key file ${file} to appear`);
    await sleep(1_000);
  }
}

/** ssh runs only for users who have a name, and host keys are recorded in their home. Users of containers may lack both. */
function checkUser(): void {
  const home = process.env.HOME;
  const recorded = "and the host keys of machines are recorded there; set it to a folder";
  if (!home) throw new Error(`HOME is not set, ${recorded} that lasts: export HOME=/PATH`);
  try {
    fs.mkdirSync(path.join(home, ".cdktf-mesos"), { recursive: true });
    fs.accessSync(path.join(home, ".cdktf-mesos"), fs.constants.W_OK);
  } catch {
    throw new Error(
      `HOME is ${home}, where you may not write, ${recorded} of yours that lasts: export HOME=/PATH`,
    );
  }
  const { status, stderr, error } = spawnSync("ssh", ["-V"], { encoding: "utf8" });
  if (status === 0) return;
  const said = error?.message ?? stderr.trim();
  const fix = [
    `Give this user a name, as root: echo 'deploy:x:${process.getuid?.()}:${process.getgid?.()}::${home}:/bin/bash' >>/etc/passwd`,
    "Or start the container as a user whom its image has, without --user.",
  ];
  throw new Error(
    [`ssh does not run: ${said}`, ...(said.startsWith("No user exists") ? fix : [])].join("\n"),
  );
}
