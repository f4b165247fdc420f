import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { launcherScript } from "../../cluster-client/launcher-directory";
import { onEach } from "../../cluster-client/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../cluster-client/ssh/ssh-args";

/** The answer of the launcher's `check-scale`. */
interface Check {
  /** For this change, in seconds since 1970. It is later than all changes that the master knows of. */
  readonly time: number;
  readonly services: readonly CheckedService[];
  readonly obstacles: readonly string[];
}

export interface CheckedService {
  readonly name: string;
  /** The current number, and that of the last deploy. */
  readonly replicas: number;
  readonly declared: number;
  readonly scalesByLoad: boolean;
}

/**
 * Asks all masters whether services can be scaled. It changes nothing.
 *
 * @param words like `web=3`
 * @throws Error with the reasons if they cannot
 */
export async function checkScale(cluster: DeployedCluster, words: readonly string[]): Promise<Check> {
  const runs = await onEach(cluster, cluster.masters, launcherScript("check-scale", ...words));
  const reached = runs.filter(({ status }) => status !== SSH_COULD_NOT_CONNECT);
  const failed = (reached.length > 0 ? reached : runs).find(({ status }) => status !== 0);
  if (failed !== undefined) throw new Error(`${failed.host}: ${failed.stderr}`);
  const checks = reached.map(({ stdout }) => JSON.parse(stdout) as Check);
  const obstacles = new Set(checks.flatMap((check) => check.obstacles));
  if (obstacles.size > 0) throw new Error([...obstacles, "Nothing was changed."].join("\n"));
  return checks.reduce((latest, check) => (check.time > latest.time ? check : latest));
}
