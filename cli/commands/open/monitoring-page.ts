import { PAGE_TASK, PROMETHEUS_PORT, STANDBY_TASK } from "../../../lib/contracts/monitoring-names";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { serviceThrough } from "../../../client/cluster/monitoring/ask-service";
import { nodeNames, serviceHost } from "../../../client/cluster/nodes";
import { askReplicas } from "../../../client/cluster/replicas";
import { forwardPort } from "../../../client/cluster/ssh/forward-port";
import { firstToAnswer } from "../../../client/cluster/ssh/run";
import { COMMAND } from "../../../client/terminal/command-name";
import { progress } from "../../../client/terminal/print";

/** Reconnect only if the last connection lasted this long, which shows that it worked. In milliseconds. */
const WORKED_MS = 15_000;

/**
 * Prints the URL of the monitoring page, and forwards a local port to Prometheus through an agent until Ctrl-C. It needs no master, and
 * takes another agent if its own is lost.
 */
export async function openMonitoring(cluster: DeployedCluster, port: number): Promise<void> {
  const address = `http://localhost:${port}/consoles/services.html${namesQuery(cluster)}`;
  for (;;) {
    const target = `${serviceHost(await servingTask(cluster))}:${PROMETHEUS_PORT}`;
    const began = Date.now();
    await forwardPort(cluster, { port, target, address });
    if (process.exitCode === 0 || Date.now() - began < WORKED_MS) return;
    progress("the connection has ended; connecting again");
  }
}

/** A query string that gives the page the names of the machines, which Mesos and Prometheus do not know. */
function namesQuery(cluster: DeployedCluster): string {
  const byHost = nodeNames(cluster);
  const names = [...cluster.masters, ...cluster.agents].map((host) => byHost.get(host));
  const pairs = cluster.nodeAddresses?.map((address, index) => `${address}=${names[index]}`);
  return pairs?.length === names.length ? `?${[...new Set(pairs)].join("&")}` : "";
}

/** @throws Error with the fix, if no Prometheus answers */
async function servingTask(cluster: DeployedCluster): Promise<string> {
  const agent = firstToAnswer(cluster, cluster.agents);
  const answers = (task: string) =>
    serviceThrough(cluster, agent, task, PROMETHEUS_PORT)({ path: "/-/healthy" }).length > 0;
  const task = [PAGE_TASK, STANDBY_TASK].find(answers);
  if (task === STANDBY_TASK)
    progress(`${PAGE_TASK} does not answer; ${task} has the page too, with less history`);
  if (task !== undefined) return task;
  if ((await askReplicas(cluster)).some(({ service }) => service === PAGE_TASK)) {
    throw new Error(
      `monitoring does not run; to see why, run: npx ${COMMAND} status; to start it: npx ${COMMAND} start monitoring`,
    );
  }
  throw new Error(
    'monitoring is not deployed; add the construct Monitoring to your stack, or "monitoring": true to "context" in cdktf.json ' +
      "if your program has that setting, and deploy",
  );
}
