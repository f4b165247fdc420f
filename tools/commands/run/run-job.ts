import { spawnSync } from "node:child_process";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { askJobs } from "../../cluster-client/jobs";
import { launcherScript } from "../../cluster-client/launcher-directory";
import { loginShellLine } from "../../cluster-client/ssh/login-shell";
import { onEach, onMaster } from "../../cluster-client/ssh/run";
import { sshArgs } from "../../cluster-client/ssh/ssh-args";
import { COMMAND } from "../../terminal/command-name";

/**
 * Runs a job now, and prints its output. The exit code is 1 if the run fails. It goes on if this command is interrupted.
 *
 * @throws Error that lists the jobs if this is none of them, or if the connection to every master is lost before the run ends
 */
export async function runJob(cluster: DeployedCluster, name: string): Promise<void> {
  const { jobs, master = "" } = await askJobs(cluster);
  if (!jobs.some(({ job }) => job === name)) {
    // fails with the reason if no master answers
    onMaster(cluster, "true");
    throw new Error(
      `JOB must be a deployed job, got ${JSON.stringify(name)}; deployed: ${jobs.map(({ job }) => job).join(", ") || "none"}. ` +
        "To run an image, give it a tag or a command",
    );
  }
  const others = cluster.masters.filter((other) => other !== master);
  const time = onMaster({ ...cluster, masters: [master] }, launcherScript("ask-run", name)).stdout.trim();
  // so that the run also happens if the leader fails now
  await onEach(cluster, others, launcherScript("ask-run", name, time));
  const wait = loginShellLine(launcherScript("wait-run", name, time));
  for (const host of [master, ...others]) {
    const { status } = spawnSync("ssh", ["-n", ...sshArgs(cluster, host), wait], { stdio: "inherit" });
    if (status === 0 || status === 1) return void (process.exitCode = status);
  }
  throw new Error(
    `no master has stayed until the end of the run, which goes on; see: npx ${COMMAND} logs ${name}`,
  );
}
