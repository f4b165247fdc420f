import { spawnSync } from "node:child_process";
import { sshArgs } from "../cluster-client/ssh/ssh-args";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { hostOf } from "../cluster-client/nodes";

/** Opens a shell on a node, or runs a command there; the exit code is that of ssh. */
export async function ssh(cluster: DeployedCluster, node: string, command: readonly string[]): Promise<void> {
  const host = await hostOf(cluster, node);
  const { status } = spawnSync("ssh", [...sshArgs(cluster, host), ...command], { stdio: "inherit" });
  process.exitCode = status ?? 2;
}
