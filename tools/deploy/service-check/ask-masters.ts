import { LABELS } from "../../../lib/contracts/definition-format";
import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import type { ListedPin } from "../../../lib/contracts/pin-format";
import { CHANGED_HOST_KEY, NO_LEADER } from "../../../lib/contracts/script-lines";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "../../cluster-client/launcher-directory";
import { shownNames } from "../../cluster-client/nodes";
import type { ReplicaStatus } from "../../cluster-client/replicas";
import { onEach, type RemoteRun } from "../../cluster-client/ssh/run";
import { parsed } from "../../terraform/parsed";
import type { Declaration } from "../summary/declarations";

/** The answer of one master. */
export interface MasterAnswer {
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

const SEPARATOR = "--next--";

/** Only a definition with another image than the declared one can have a tag that was rolled back. */
const COMMAND = [
  `all=$(${launcherScript("list-declarations")} 2>/dev/null); printf %s "$all"`,
  `case $all in *${LABELS.declared}*) ${launcherScript("list-pins")} 2>/dev/null ;; esac`,
  launcherScript("status", "--must-answer"),
  `[ -d ${LAUNCHER_DIRECTORY} ] || [ -e ${NODE_ENV_PATH} ] || echo blank`,
].join(`; echo; echo ${SEPARATOR}; `);

/** Asks all masters what they want and what runs, with one login each. It changes nothing there. */
export async function askWhatRuns(cluster: DeployedCluster): Promise<MasterAnswer[]> {
  const names = shownNames(cluster);
  const runs = await onEach(cluster, cluster.masters, COMMAND);
  return runs.map((run) => answerOf(names.get(run.host) ?? run.host, run));
}

function answerOf(name: string, { status, stdout, stderr }: RemoteRun): MasterAnswer {
  const error = stderr.split("\n").at(-1);
  if (status !== 0)
    return { name, fault: stderr.includes(CHANGED_HOST_KEY) ? "changed-host-key" : "unreachable", error };
  const [declarations, pins, listed, rest = ""] = stdout.split(`\n${SEPARATOR}\n`);
  const replicas = parsed<ReplicaStatus[]>(listed);
  if (replicas !== undefined)
    return { name, replicas, declarations: parsed(declarations), pins: parsed(pins) };
  if (rest.includes("blank")) return { name, fault: "blank" };
  return { name, fault: stderr.includes(NO_LEADER) ? "no-leader" : "no-launcher", error };
}
