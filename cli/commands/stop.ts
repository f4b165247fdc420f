import { Command, Option } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { queryJobs } from "../../client/cluster/jobs";
import { mastersOf } from "../../client/cluster/launcher";
import { declaredReplicas } from "../../client/cluster/replicas";
import { serviceNames } from "../../client/cluster/service-names";
import { clusterHelp } from "../command-line/help";
import { dependentsFirst, readDeclared } from "../deploy/declared-services";
import { declarationsOn } from "../deploy/summary/masters";
import { leftBy } from "../deploy/summary/moves";
import { print, progress, warn } from "../../client/terminal/print";
import { recordChange } from "../../client/cluster/releases/record";
import { newSignature } from "../../client/cluster/releases/checkout";

export const command: Command = new Command("stop")
  .description(
    "Stop services. Each stays stopped, even if a master reboots, until you start it, " +
      "a deploy changes it, or you run deploy --repair. A Compose service stops before those that it depends on. " +
      "With --jobs, the same holds for jobs, but run also resumes a job's schedule.",
  )
  .argument("[service...]", "or applications")
  .addOption(new Option("--all", "stop all services").conflicts("remove"))
  .addOption(new Option("--jobs", "end the runs of all jobs, and stop their schedules").conflicts("remove"))
  .option("--remove", "remove services or jobs that belong to no stack")
  .addHelpText(
    "after",
    clusterHelp("all are stopped", "a master could not be reached, and may start them again"),
  )
  .action(async (typed: string[], options: { all?: boolean; jobs?: boolean; remove?: boolean }) => {
    // An empty variable in a script must not stop everything.
    if (options.all ? typed.length > 0 : typed.length === 0 && !options.jobs)
      throw new Error("name the services to stop, or use --all");
    const deployed = await cluster();
    if (options.remove) {
      for (const name of typed) await remove(deployed, name);
      return;
    }
    const services = options.all || typed.length > 0 ? await inOrder(deployed, typed) : [];
    // first, or a run would fail for lack of its database
    const names = [...(options.jobs ? await jobsToStop(deployed) : []), ...services];
    await recordChange(deployed, { action: "stop", names });
    for (const service of names) await stop(deployed, service);
  });

async function jobsToStop(cluster: DeployedCluster): Promise<string[]> {
  const { jobs, isUnknown } = await queryJobs(cluster);
  if (isUnknown) throw new Error("no master has listed the jobs, so nothing was stopped");
  return jobs.map(({ job }) => job);
}

/** As under Docker Compose, a service can still use its database while it shuts down. */
async function inOrder(cluster: DeployedCluster, typed: readonly string[]): Promise<string[]> {
  const services = serviceNames(typed, await declaredReplicas(cluster));
  if (services.length < 2) return services;
  return dependentsFirst(
    services,
    readDeclared().filter(({ isFromCompose }) => isFromCompose),
  );
}

/** Stops a service on all masters, and reports the result. */
export async function stop(cluster: DeployedCluster, service: string): Promise<void> {
  const { missed } = await mastersOf(cluster).all("stop", { name: service });
  print(`${service} is stopped`);
  warnOfMissed(missed, service);
}

/** Removes a service or job that has left its stack, and that no other has taken over. Its volumes keep their data. */
async function remove(cluster: DeployedCluster, name: string): Promise<void> {
  const declarations = await declarationsOn(cluster);
  if (declarations === undefined) throw new Error("the masters did not answer");
  const left = [...declarations.values()].filter((one) => leftBy(one) !== undefined).map((one) => one.name);
  if (!left.includes(name))
    throw new Error(
      `--remove needs a service or job that belongs to no stack (${left.join(", ") || "there is none"}), got ${JSON.stringify(name)}; ` +
        "to remove another one, delete it from your program and deploy",
    );
  // No stack is this owner, so a master spares the task if a stack has taken it over meanwhile.
  const { missed } = await mastersOf(cluster).all(
    "remove-task",
    {
      name,
      owner: { id: "nobody", stack: "nobody" },
      by: newSignature(),
    },
    { onLog: (line, _, topic) => void (topic === "operation" && progress(line)) },
  );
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
