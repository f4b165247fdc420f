import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { DeployedCluster } from "./deployed-cluster";
import { outputLine } from "./ssh/login-shell";
import { sshArgs } from "./ssh/ssh-args";

/** Takes the lock that the launcher needs for each start. It is released when the input ends, or after 30 seconds if the connection hangs. */
const HOLD = "sudo flock --wait 10 /run/cdktf-mesos/offers.lock bash -c 'echo held; read -r -t 30'";

/** Does some short work while the masters start no task. The work is also done if a master cannot be held. */
export async function holdingStarts(cluster: DeployedCluster, work: () => Promise<void>): Promise<void> {
  const holders = cluster.masters.map((master) =>
    spawn("ssh", [...sshArgs(cluster, master), outputLine(HOLD)], { stdio: ["pipe", "pipe", "ignore"] }),
  );
  const answers = holders.map(
    (ssh) =>
      new Promise((done) => {
        ssh.on("error", done).on("exit", done).stdin.on("error", done);
        createInterface({ input: ssh.stdout }).on("line", (line) => line === "held" && done(line));
      }),
  );
  try {
    await Promise.all(answers);
    await work();
  } finally {
    for (const ssh of holders) ssh.stdin.end();
  }
}
