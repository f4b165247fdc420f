import { spawn } from "node:child_process";
import { once } from "node:events";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { askJobs } from "../../cluster-client/jobs";
import { launcherScript } from "../../cluster-client/launcher-directory";
import { endingErrors } from "../../cluster-client/ssh/end-errors";
import { loginShellLine } from "../../cluster-client/ssh/login-shell";
import { onEach, onMaster } from "../../cluster-client/ssh/run";
import { sshArgs } from "../../cluster-client/ssh/ssh-args";
import { showSteps } from "../../cluster-client/wait-lines";
import { NOT_RUN } from "../../simulation/mesos/task/not-run";
import { COMMAND } from "../../terminal/command-name";

const HEAD_BYTES = 4096;

/**
 * Runs a job now, prints its output, and returns 0, or 1 if the run fails. It goes on if this command is interrupted.
 * For a dependency, an earlier success is enough, and the output goes to standard error.
 *
 * @throws Error if the connection to every master is lost before the run ends
 */
export async function runJob(
  cluster: DeployedCluster,
  name: string,
  { isDependency = false } = {},
): Promise<number> {
  const { master = "" } = await askJobs(cluster);
  const others = cluster.masters.filter((other) => other !== master);
  const ask = launcherScript("ask-run", name, ...(isDependency ? ["once"] : []));
  const time = onMaster({ ...cluster, masters: [master] }, ask).stdout.trim();
  // so that the run also happens if the leader fails now
  await onEach(cluster, others, launcherScript("ask-run", name, time));
  const wait = loginShellLine(launcherScript("wait-run", name, time));
  for (const host of [master, ...others]) {
    const ssh = spawn("ssh", ["-n", ...sshArgs(cluster, host), wait], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    endingErrors(ssh);
    let head = "";
    ssh.stdout
      .on("data", (chunk: Buffer) => (head += chunk.toString("latin1", 0, HEAD_BYTES - head.length)))
      .pipe(isDependency ? process.stderr : process.stdout);
    const [[status]] = await Promise.all([
      once(ssh, "close") as Promise<[number | null]>,
      showSteps(ssh.stderr),
    ]);
    // In a rehearsal, such a job succeeds, so that deploys can go on.
    if (status === 0 && head.includes(NOT_RUN)) return 2;
    if (status === 0 || status === 1) return status;
  }
  throw new Error(
    `no master has stayed until the end of the run, which goes on; see: npx ${COMMAND} logs ${name}`,
  );
}
