import { COMMAND } from "../terminal/command-name";
import { forwardPort } from "../cluster-client/ssh/forward-port";
import { askCopies, copiesAmong, type CopyStatus, declaredOf, runningCopy } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { serviceHost } from "./health/service-health";

/** Only root may listen below this port. */
const FIRST_FREE_PORT = 1024;

/** Forwards a port of this computer to a service until Ctrl-C. */
export async function connect(
  cluster: DeployedCluster,
  service: string,
  ports: { readonly remote?: number; readonly local?: number },
): Promise<void> {
  const { copy } = runningCopy(copiesAmong(askCopies(cluster), service), service);
  const remote = ports.remote ?? onlyPort(cluster, copy);
  const port = ports.local ?? (remote < FIRST_FREE_PORT ? remote + 8000 : remote);
  await forwardPort(cluster, {
    port,
    target: `${serviceHost(service)}:${remote}`,
    address: `localhost:${port}`,
  });
}

function onlyPort(cluster: DeployedCluster, copy: CopyStatus): number {
  const ports = declaredOf(cluster, copy, "[.discovery.ports.ports[]?.number] | unique") as number[];
  const [port] = ports;
  if (port !== undefined && ports.length === 1) return port;
  const declared = port === undefined ? "no port" : `the ports ${ports.join(", ")}`;
  throw new Error(
    `${copy.service} declares ${declared}; name one: npx ${COMMAND} connect ${copy.service} PORT`,
  );
}
