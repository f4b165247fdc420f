import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { declaredReplicas, hasCompleted, isStopped, replicasOf } from "../../client/cluster/replicas";
import { becomesHealthy, startService } from "../../client/cluster/service-control";
import { serviceNames } from "../../client/cluster/service-names";
import { clusterHelp } from "../command-line/help";
import { declarationsOn } from "../deploy/summary/masters";
import { COMMAND, print } from "../../client/terminal/print";
import { recordChange } from "../../client/cluster/releases/record";

export const command: Command = new Command("start")
  .description("Start stopped services, and wait up to 15 minutes for each to become healthy.")
  .argument("[service...]", "or applications (default: all stopped services and jobs)")
  .addHelpText("after", clusterHelp("all are healthy, or have completed", "one did not become healthy"))
  .action(async (typed: string[]) => start(await cluster(), typed));

async function start(cluster: DeployedCluster, typed: readonly string[]): Promise<void> {
  const all = await declaredReplicas(cluster);
  const services = serviceNames(typed, typed.length > 0 ? all : all.filter(isStopped));
  const jobs = typed.length > 0 ? [] : await stoppedJobs(cluster);
  if (services.length + jobs.length === 0) print("no service is stopped");
  else await recordChange(cluster, { action: "start", names: [...services, ...jobs] });
  // all at once, because one may need another to become healthy
  for (const service of services) await startService(cluster, service);
  for (const service of services) {
    if (!(await becomesHealthy(cluster, service))) continue;
    if ((await replicasOf(cluster, service)).every(hasCompleted))
      print(`${service} has completed; to run it again: npx ${COMMAND} restart ${service}`);
    else print(`${service} is healthy`);
  }
  // last, because a job makes up for a missed run at once
  for (const job of jobs) {
    await startService(cluster, job);
    print(`${job} may run again`);
  }
}

/** A job that an operation has stopped is left to that operation. */
async function stoppedJobs(cluster: DeployedCluster): Promise<string[]> {
  const all = [...((await declarationsOn(cluster))?.values() ?? [])];
  return all.filter((one) => one.isJob && one.isStopped && !one.stoppedFor).map(({ name }) => name);
}
