import type { RunEvent } from "../../lib/contracts/requests/run-once";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { launchingMaster, runOnce, statusText } from "../../client/cluster/run-once";
import { COMMAND } from "../../client/terminal/command-name";
import { progress } from "../../client/terminal/print";
import { type LoadTestTask, loadTestTask } from "./load-test-task";
import { verdictOf } from "./locust-verdict";

/** How long the pull of its image and the whole test may take, in seconds. */
const TIMEOUT_SEC = 600;

/** Number of characters kept for the verdict, from the end of the output, where the report is. */
const OUTPUT_LENGTH = 1_000_000;

/**
 * Runs the load test as a task of the cluster, and copies the task's output to standard output.
 *
 * @param stop ends the task; the promise settles once the task is gone
 * @returns 0 when the shop passed, 1 when it failed, 2 when the test could not run
 */
export async function runOnCluster(
  cluster: DeployedCluster,
  test: LoadTestTask,
  stop: AbortSignal,
): Promise<number> {
  const task = { definition: loadTestTask(`load-test-${Date.now()}`, test), limitSec: TIMEOUT_SEC };
  let output = "";
  const onEvent = (event: RunEvent): void => {
    if (event.kind !== "stdout") return;
    process.stdout.write(event.text);
    output = (output + event.text).slice(-OUTPUT_LENGTH);
  };
  const ending = await runOnce(cluster, await launchingMaster(cluster), task, { onEvent, signal: stop });
  if (ending.kind !== "ended") return (progress("the load test was stopped"), 2);
  if (ending.state !== "TASK_FINISHED") progress(statusText(ending));
  if (!ending.hasRun) return 2;
  const { code, reason } = verdictOf(ending.state === "TASK_FINISHED" ? 0 : 1, output);
  if (reason !== undefined) process.stderr.write(`${COMMAND}: ${reason}\n`);
  return code;
}
