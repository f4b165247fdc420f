import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { sshArgs } from "../../../client/cluster/ssh/ssh-args";
import { LIMIT_SEC } from "./network";

/**
 * The IPv4 address of this computer as the first master sees it; undefined through a bastion or a tunnel.
 *
 * @throws Error if the login fails
 */
export async function ownAddress(cluster: DeployedCluster): Promise<string | undefined> {
  const [master] = cluster.masters;
  if (master === undefined || cluster.bastion !== undefined) return undefined;
  const args = ["-n", ...sshArgs(cluster, master), "printenv SSH_CONNECTION"];
  const { stdout } = await promisify(execFile)("ssh", args, { timeout: LIMIT_SEC * 1000 });
  return /^(?!127\.)(\d+(?:\.\d+){3}) \d+ \S+ \d+$/m.exec(stdout)?.[1];
}
