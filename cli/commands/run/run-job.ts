import type { RunEvent } from "../../../machines/protocol/requests/waits";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { mastersOf } from "../../../client/cluster/launcher";
import { LauncherError } from "../../../client/cluster/launcher/session";
import { newSignature } from "../../../client/cluster/releases/checkout";
import { runLine } from "../../../client/cluster/wait-lines";
import { NOT_RUN } from "../../../machines/protocol/script-lines";
import { COMMAND, print, progress } from "../../../client/terminal/print";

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
  const masters = await mastersOf(cluster).leaderFirst();
  const time = await masters.any(
    "run-job",
    { name, isOnce: isDependency },
    { onLog: (line) => progress(line) },
  );
  // so that the run also happens if the leader fails now
  await masters.only(masters.hosts.slice(1)).each("run-job", { name, time });
  // In a rehearsal, a job that cannot run succeeds, so that deploys can go on.
  let wasLeftOut = false;
  const onEvent = (event: RunEvent): void => {
    if (event.kind === "try") return progress(runLine(event));
    wasLeftOut ||= event.text.includes(NOT_RUN);
    (isDependency ? progress : print)(event.text);
  };
  const { hasSucceeded, reason = `${name} has failed` } = await masters
    .any(
      "await-run",
      { name, time, person: newSignature().person },
      { onEvent, onLog: (line) => progress(line) },
    )
    .catch((error: unknown) => {
      if (!(error instanceof LauncherError && error.isMissed)) throw error;
      throw new Error(
        `no master has stayed until the end of the run, which goes on; see: npx ${COMMAND} logs ${name}`,
      );
    });
  if (hasSucceeded) return wasLeftOut ? 2 : 0;
  progress(reason);
  return 1;
}
