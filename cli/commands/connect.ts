import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { requestAny } from "../../client/cluster/launcher";
import { serviceHost } from "../../client/cluster/nodes";
import {
  queryReplicas,
  replicasAmong,
  type ReplicaStatus,
  runningReplica,
} from "../../client/cluster/replicas";
import { forwardPort } from "../../client/cluster/ssh/forward-port";
import { CLUSTER_HELP } from "../command-line/help";
import { portNumber } from "../command-line/parsers";
import { COMMAND } from "../../client/terminal/print";

/** Only root may listen below this port. */
const FIRST_FREE_PORT = 1024;

export const command: Command = new Command("connect")
  .description("Forward a port of this computer to a service, such as a database, until Ctrl-C.")
  .argument("<service>")
  .argument("[port]", "port of the service (default: its only one)", portNumber)
  .option("--port <number>", "local port (default: the same, plus 8000 if it is below 1024)", portNumber)
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string, given: number | undefined, options: { port?: number }) => {
    const deployed = await cluster();
    const { replica } = runningReplica(replicasAmong(await queryReplicas(deployed), service), service);
    const remote = given ?? (await onlyPort(deployed, replica));
    const port = options.port ?? (remote < FIRST_FREE_PORT ? remote + 8000 : remote);
    const target = `${serviceHost(replica.service)}:${remote}`;
    await forwardPort(deployed, { port, target, address: `localhost:${port}` });
  });

async function onlyPort(cluster: DeployedCluster, replica: ReplicaStatus): Promise<number> {
  const { tcpPorts: ports } = await requestAny(cluster, "describe-task", { task: replica.task });
  const [port] = ports;
  if (port !== undefined && ports.length === 1) return port;
  const declared = port === undefined ? "no port" : `the ports ${ports.join(", ")}`;
  throw new Error(
    `${replica.service} declares ${declared}; name one: npx ${COMMAND} connect ${replica.service} PORT`,
  );
}
