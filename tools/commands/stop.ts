import { Command } from "commander";
import { cluster } from "../cluster-client/chosen-cluster";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { launcherScript } from "../cluster-client/launcher-directory";
import { replicasOf } from "../cluster-client/replicas";
import { onLaunchers } from "../cluster-client/service-control";
import { CLUSTER_HELP } from "../command-line/help";
import { declarationsOn } from "../deploy/summary/masters";
import { leftBy } from "../deploy/summary/moves";
import { print, warn } from "../terminal/print";

export const command: Command = new Command("stop")
  .description(
    "Stop a service. It stays stopped, even if a master reboots, until you start it, " +
      "a deploy changes it, or you deploy with a new value of TF_VAR_repair.",
  )
  .argument("<service>")
  .option("--remove", "remove a service or job that belongs to no stack")
  .addHelpText("after", CLUSTER_HELP)
  .action(async (service: string, options: { remove?: boolean }) =>
    (options.remove ? remove : stop)(await cluster(), service),
  );

/** Stops all replicas of a service. The exit code is 1 if a master could not be reached, which may start the service again. */
async function stop(cluster: DeployedCluster, service: string): Promise<void> {
  replicasOf(cluster, service);
  const missed = await onLaunchers(cluster, launcherScript("pause-service", service));
  print(`${service} is stopped`);
  warnOfMissed(missed, service);
}

/** Removes a service or job that has left its stack, and that no other has taken over. Its volumes keep their data. */
async function remove(cluster: DeployedCluster, name: string): Promise<void> {
  const declarations = await declarationsOn(cluster);
  if (declarations === undefined) throw new Error("the masters did not answer, or have an earlier release");
  const left = [...declarations.values()].filter((one) => leftBy(one) !== undefined).map((one) => one.name);
  if (!left.includes(name))
    throw new Error(
      `--remove needs a service or job that belongs to no stack (${left.join(", ") || "there is none"}), got ${JSON.stringify(name)}; ` +
        "to remove another one, delete it from your program and deploy",
    );
  // No stack is this owner, so a master spares the task if a stack has taken it over meanwhile.
  const missed = await onLaunchers(cluster, launcherScript("release-service", name, "nobody/nobody"));
  print(`${name} is removed`);
  warnOfMissed(missed, name);
}

function warnOfMissed(missed: readonly string[], service: string): void {
  if (missed.length === 0) return;
  warn(
    `not reached: ${missed.join(", ")}; ${service} may start again there, so run this command again later`,
  );
  process.exitCode = 1;
}
