import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { launcherScript } from "../cluster-client/launcher-directory";
import { replicasOf } from "../cluster-client/replicas";
import { onLaunchers } from "../cluster-client/service-control";
import { CLUSTER_HELP } from "../command-line/help";
import { print, warn } from "../terminal/print";

export const command: Command = new Command("stop")
  .description(
    "Stop a service. It stays stopped, even if a master reboots, until you start it, " +
      "a deploy changes it, or you deploy with a new value of TF_VAR_repair.",
  )
  .argument("<service>")
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string) => stop(await cluster(), service));

/** Stops all replicas of a service. The exit code is 1 if a master could not be reached, which may start the service again. */
async function stop(cluster: DeployedCluster, service: string): Promise<void> {
  replicasOf(cluster, service);
  const missed = await onLaunchers(cluster, launcherScript("pause-service", service));
  print(`${service} is stopped`);
  if (missed.length === 0) return;
  warn(
    `not reached: ${missed.join(", ")}; ${service} may start again there, so run this command again later`,
  );
  process.exitCode = 1;
}
