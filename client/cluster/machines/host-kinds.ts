import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { DeployedCluster } from "../deployed-cluster";
import { HAS_LAUNCHER } from "../launcher/entry-point";
import { onEach } from "../ssh/run";

/** The result of asking a host which cluster it belongs to. */
export interface HostKindResult {
  readonly host: string;
  /** A `blank` host is no node at all, and a `foreign` one belongs to another cluster. */
  readonly kind: "node" | "blank" | "foreign" | "unreachable";
  /** The name of its cluster, or the error of ssh. */
  readonly detail: string;
  readonly hasLauncher?: boolean;
}

const COMMAND = `if ${HAS_LAUNCHER}; then echo launcher; fi; if [ -e ${NODE_ENV_PATH} ]; then grep ^CLUSTER_NAME= ${NODE_ENV_PATH}; fi`;

/** Asks hosts whether they are nodes of the cluster. It changes nothing there. */
export async function queryHostKinds(
  cluster: DeployedCluster,
  hosts: readonly string[],
): Promise<HostKindResult[]> {
  return (await onEach(cluster, hosts, COMMAND)).map(({ host, status, stdout, stderr }) => {
    const problem = stderr.split("\n").at(-1) || `${NODE_ENV_PATH} is damaged`;
    if (status !== 0) return { host, kind: "unreachable", detail: problem };
    const name = /^CLUSTER_NAME="(.*)"$/m.exec(stdout)?.[1];
    if (name === undefined) return { host, kind: "blank", detail: "" };
    const kind = name === cluster.name ? "node" : "foreign";
    return { host, kind, detail: name, hasLauncher: /^launcher$/m.test(stdout) };
  });
}
