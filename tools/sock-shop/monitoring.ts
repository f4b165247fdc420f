import { COMMAND, IS_NEUTRAL } from "../terminal/command-name";
import { forwardPort } from "./connection/forward-port";
import { askCopies, isWell } from "./copies";
import type { DeployedCluster } from "./deployed-cluster";
import { serviceHost } from "./service-health";

const PROMETHEUS_PORT = 9090;

/** Prints the URL of the monitoring page, and forwards a local port to Prometheus through an agent until Ctrl-C. */
export async function openMonitoring(cluster: DeployedCluster, port: number): Promise<void> {
  const page = askCopies(cluster).find(({ service }) => service === "monitoring");
  if (page === undefined) {
    throw new Error(
      IS_NEUTRAL
        ? "monitoring is not deployed; add the construct Monitoring to your stack, and deploy"
        : 'monitoring is not deployed; add "monitoring": true to "context" in cdktf.json, or to your SockShop, and deploy',
    );
  }
  if (!isWell(page)) {
    throw new Error(
      `monitoring does not run; to see why, run: npx ${COMMAND} status; to start it: npx ${COMMAND} start monitoring`,
    );
  }
  const target = `${serviceHost("monitoring")}:${PROMETHEUS_PORT}`;
  await forwardPort(cluster, { port, target, address: `http://localhost:${port}/consoles/services.html` });
}
