import { once } from "node:events";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { startRunOnce } from "../cluster-client/run-once";
import { firstToAnswer } from "../cluster-client/ssh/run";
import { COMMAND } from "../terminal/command-name";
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
  const master = firstToAnswer(cluster, cluster.masters);
  const task = JSON.stringify(loadTestTask(`load-test-${Date.now()}`, test));
  const child = startRunOnce(cluster, master, [task, String(TIMEOUT_SEC)]);
  stop.addEventListener("abort", () => child.stdin.end());
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    process.stdout.write(text);
    output = (output + text).slice(-OUTPUT_LENGTH);
  });
  const [ended] = (await once(child, "close")) as [number | null];
  if (ended !== 0 && ended !== 1) return 2;
  const { code, reason } = verdictOf(ended, output);
  if (reason !== undefined) process.stderr.write(`${COMMAND}: ${reason}\n`);
  return code;
}
