import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { withAgentNames } from "../../../client/cluster/nodes";
import { machineName } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import { HAS_LAUNCHER } from "../../../client/cluster/launcher/entry-point";
import type { LauncherError } from "../../../client/cluster/launcher/session";
import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { onHost } from "../../../client/cluster/ssh/run";
import type { Declaration } from "../summary/declarations";

export interface MasterResponse {
  readonly name: string;
  /** Why it cannot say what runs. A blank one has neither the launcher nor the settings of a node. */
  readonly fault?: "unreachable" | "changed-host-key" | "blank" | "no-launcher" | "no-leader";
  /** The last line of its errors. */
  readonly error?: string;
  readonly replicas?: readonly ReplicaStatus[];
  /** Absent if it has a fault. */
  readonly declarations?: readonly Declaration[];
  readonly pins?: readonly ListedPin[];
}

/** Fetches the desired and the observed state from all masters, in one session each. It changes nothing there. */
export function fetchRunning(cluster: DeployedCluster): Promise<MasterResponse[]> {
  const query = async (host: string) => ({
    name: machineName(cluster, host),
    ...(await queryMaster(cluster, host).catch((error: LauncherError) => faultOf(cluster, error))),
  });
  return Promise.all(cluster.masters.map(query));
}

async function queryMaster(cluster: DeployedCluster, host: string): Promise<Omit<MasterResponse, "name">> {
  const { on } = mastersOf(cluster);
  const [replicas, declarations] = await Promise.all([
    on(host, "status", { mustAnswer: true }),
    on(host, "declarations", {}).catch(() => undefined),
  ]);
  // Only a definition with another image than the declared one can have a tag that was rolled back.
  const hasOtherImage = declarations?.some(({ image, spec }) => image !== spec?.image);
  const pins = hasOtherImage ? await on(host, "pins", {}).catch(() => undefined) : undefined;
  return { replicas: withAgentNames(cluster, replicas), declarations, pins };
}

async function faultOf(
  cluster: DeployedCluster,
  { host, code, message, isMissed }: LauncherError,
): Promise<Omit<MasterResponse, "name">> {
  const error = message.split("\n").at(-1);
  if (code === "no-leader" || code === "changed-host-key") return { fault: code, error };
  if (isMissed) return { fault: "unreachable", error };
  const { status } = await onHost(cluster, host, `${HAS_LAUNCHER} || [ -e ${NODE_ENV_PATH} ]`);
  return status === 1 ? { fault: "blank" } : { fault: "no-launcher", error };
}
