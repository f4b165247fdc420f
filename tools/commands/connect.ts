import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { serviceHost } from "../cluster-client/nodes";
import {
  askReplicas,
  replicasAmong,
  type ReplicaStatus,
  readDefinition,
  runningReplica,
} from "../cluster-client/replicas";
import { forwardPort } from "../cluster-client/ssh/forward-port";
import { CLUSTER_HELP } from "../command-line/help";
import { portNumber } from "../command-line/parsers";
import { COMMAND } from "../terminal/command-name";

/** Only root may listen below this port. */
const FIRST_FREE_PORT = 1024;

/** The ports of a definition that SSH can forward. */
const TCP_PORTS = '[.discovery.ports.ports[]? | select(.protocol != "udp").number] | unique';

export const command: Command = new Command("connect")
  .description("Forward a port of this computer to a service, such as a database, until Ctrl-C.")
  .argument("<service>")
  .argument("[port]", "port of the service (default: its only one)", portNumber)
  .option("--port <number>", "local port (default: the same, plus 8000 if it is below 1024)", portNumber)
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string, remote: number | undefined, options: { port?: number }) =>
    connect(await cluster(), service, { remote, local: options.port }),
  );

/** Forwards a port of this computer to a service until Ctrl-C. */
async function connect(
  cluster: DeployedCluster,
  service: string,
  ports: { readonly remote?: number; readonly local?: number },
): Promise<void> {
  const { replica } = runningReplica(replicasAmong(askReplicas(cluster), service), service);
  const remote = ports.remote ?? onlyPort(cluster, replica);
  const port = ports.local ?? (remote < FIRST_FREE_PORT ? remote + 8000 : remote);
  await forwardPort(cluster, {
    port,
    target: `${serviceHost(replica.service)}:${remote}`,
    address: `localhost:${port}`,
  });
}

function onlyPort(cluster: DeployedCluster, replica: ReplicaStatus): number {
  const ports = readDefinition(cluster, replica, TCP_PORTS) as number[];
  const [port] = ports;
  if (port !== undefined && ports.length === 1) return port;
  const declared = port === undefined ? "no port" : `the ports ${ports.join(", ")}`;
  throw new Error(
    `${replica.service} declares ${declared}; name one: npx ${COMMAND} connect ${replica.service} PORT`,
  );
}
