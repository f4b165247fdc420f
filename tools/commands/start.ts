import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { hasCompleted, replicasOf } from "../cluster-client/replicas";
import { becomesHealthy, resume } from "../cluster-client/service-control";
import { CLUSTER_HELP } from "../command-line/help";
import { COMMAND } from "../terminal/command-name";
import { print } from "../terminal/print";

export const command: Command = new Command("start")
  .description("Start a stopped service, and wait up to 15 minutes until it is healthy.")
  .argument("<service>")
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string) => start(await cluster(), service));

/** Starts a service on every master and waits until it is healthy. The exit code is 1 if it is not healthy in time. */
async function start(cluster: DeployedCluster, service: string): Promise<void> {
  replicasOf(cluster, service);
  await resume(cluster, service);
  if (!becomesHealthy(cluster, service)) return;
  if (replicasOf(cluster, service).every(hasCompleted))
    print(`${service} has completed; to run it again: npx ${COMMAND} restart ${service}`);
  else print(`${service} is healthy`);
}
