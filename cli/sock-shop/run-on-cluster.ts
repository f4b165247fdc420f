import type { RunEvent } from "../../machines/protocol/requests/run-once";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { launchingMaster, oneOffDefinition, runOnce, statusText } from "../../client/cluster/run-once";
import { progress, warn } from "../../client/terminal/print";
import { locustResult } from "./locust-result";

interface LoadTestTask {
  readonly image: string;
  readonly clients: number;
  /** Total of all clients. */
  readonly requests: number;
}

/** Load test image of Sock Shop's authors, in the version that they run themselves. */
export const LOAD_TEST_IMAGE = "weaveworksdemos/load-test:0.1.1";

const SHOP = "http://front-end.mesos-executeinstance.weave.local:8079";

/**
 * Definition of the task. It runs Locust, which exits with an error if a request failed.
 *
 * @see https://github.com/microservices-demo/microservices-demo/blob/master/deploy/kubernetes/manifests-loadtest/loadtest-dep.yaml
 */
export function loadTestTask({ image, clients, requests }: LoadTestTask): object {
  const load = `--clients=${clients} --hatch-rate=5 --num-request=${requests}`;
  const value = `exec locust --host=${SHOP} -f /config/locustfile.py ${load} --no-web 2>&1`;
  const container = { name: "load-test", image, cpus: 0.2, memory: 256, visits: "front-end" };
  return oneOffDefinition(container, { shell: true, value, user: "root" });
}

/** How long the pull of its image and the whole test may take, in seconds. */
const TIMEOUT_SEC = 600;

/** Number of characters kept for the result, from the end of the output, where the report is. */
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
  const task = { definition: loadTestTask(test), limitSec: TIMEOUT_SEC };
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
  const { code, reason } = locustResult(ending.state === "TASK_FINISHED" ? 0 : 1, output);
  if (reason !== undefined) warn(reason);
  return code;
}
