/** Stops the tasks and the masters of a cluster, and later starts the same tasks again. */
import { FORMER_NAMES } from "../../../machines/protocol/requests/former-names";
import type { Declaration } from "../../../machines/protocol/declaration-format";
import type { Cause } from "../../../machines/protocol/requests/operations";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName, withMasters } from "../../../client/cluster/machine-names";
import { requestAny, mastersOf } from "../../../client/cluster/launcher";
import { noneWithoutLauncher } from "../../../client/cluster/not-deployed";
import {
  queryReplicas,
  declaredReplicas,
  hasCompleted,
  isStopped,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { COMMAND, progress } from "../../../client/terminal/print";
import { asRoot } from "../../../client/cluster/as-root";
import { currentCause } from "../../../client/cluster/operations";

/** How many services are stopped or started at the same time. */
const AT_ONCE = 6;

/** Names of the services and jobs to stop, and to start again. */
export interface Workloads {
  readonly services: readonly string[];
  readonly jobs: readonly string[];
}

/** Leaves out services that have completed, and everything that the user has stopped. Those that an interrupted run has stopped count. */
export function workloadsAmong(
  replicas: readonly ReplicaStatus[],
  declarations: readonly Pick<Declaration, "name" | "isJob" | "isStopped" | "stoppedFor">[],
): Workloads {
  const active = replicas.filter((one) => isOwn(one.stopped_for) || !(isStopped(one) || hasCompleted(one)));
  const jobs = declarations.filter(
    ({ isJob, isStopped, stoppedFor }) => isJob && (!isStopped || isOwn(stoppedFor)),
  );
  return { services: [...new Set(active.map(({ service }) => service))], jobs: jobs.map(({ name }) => name) };
}

const isOwn = (cause?: Cause): boolean => cause?.kind === "change of passwords";

/**
 * Fetches the services and jobs from the masters.
 *
 * @throws Error if a master could not start one of them again
 */
export async function fetchWorkloads(cluster: DeployedCluster): Promise<Workloads> {
  const declarations = await requestAny(cluster, "declarations", {}).catch(noneWithoutLauncher);
  const replicas = await installedReplicas(cluster);
  const workloads = workloadsAmong(replicas, declarations);
  const isRepeated = declarations.some(({ stoppedFor }) => isOwn(stoppedFor));
  // After an interruption, or without Mesos, only this command can bring the cluster back.
  if (!isRepeated && cluster.masters.length > 1 && (await mesosResponds(cluster)))
    await requireOnAllMasters(cluster, [...workloads.services, ...workloads.jobs]);
  return workloads;
}

/** Each master starts the services again from its own definitions. A new one has none until a deploy has finished. */
async function requireOnAllMasters(cluster: DeployedCluster, names: readonly string[]): Promise<void> {
  const problems: string[] = [];
  for (const master of cluster.masters.slice(1)) {
    const alone = withMasters(cluster, [master]);
    const declarations = await requestAny(alone, "declarations", {}).catch(noneWithoutLauncher);
    const known = [
      ...(await installedReplicas(alone)).map(({ service }) => service),
      ...declarations.map(({ name }) => name),
    ];
    const missing = names.filter((name) => !known.includes(name));
    if (missing.length > 0) problems.push(`  ${machineName(cluster, master)}: ${missing.join(", ")}`);
  }
  if (problems.length === 0) return;
  throw new Error(
    [
      "nothing was changed, because these masters lack services or jobs, and could not start them again:",
      ...problems,
      `If add-masters has failed, run it again; otherwise run: npx ${COMMAND} deploy --repair`,
      "If you cannot deploy because the secret is lost, stop each of them first:",
      // Without a deploy, the launcher may know only the former name.
      `  npx ${COMMAND} ssh ${machineName(cluster, cluster.masters[0] ?? "")} -- sudo /opt/cdktf-mesos/launcher/bin/api ${FORMER_NAMES.stop} name=NAME`,
    ].join("\n"),
  );
}

/** The replicas that the first master declares. */
export function installedReplicas(cluster: DeployedCluster): Promise<ReplicaStatus[]> {
  return declaredReplicas(cluster).catch(noneWithoutLauncher);
}

/** Stops the tasks cleanly, while the old passwords still work. */
export async function stopWorkloads(cluster: DeployedCluster, workloads: Workloads): Promise<void> {
  // After an interruption, or with a wrong secret, Mesos only works again once this command has finished.
  if (await mesosResponds(cluster)) await forEach(cluster, "stop", workloads);
  else progress("  Mesos does not answer, so no task can be stopped; going on");
}

/** Only the old password opens ZooKeeper's data. The masters elect a leader again without it, and their own logs keep the agents. */
export async function stopMesos(cluster: DeployedCluster): Promise<void> {
  const stop =
    "[ ! -e /etc/systemd/system/zookeeper.service ] || systemctl stop mesos-master.service zookeeper.service";
  await Promise.all(
    cluster.masters.map((host) => asRoot(cluster, host, [stop, "rm -rf /var/lib/zookeeper/version-2"])),
  );
}

export function startWorkloads(cluster: DeployedCluster, workloads: Workloads): Promise<void> {
  return forEach(cluster, "start", workloads);
}

function mesosResponds(cluster: DeployedCluster): Promise<boolean> {
  return queryReplicas(cluster).then(
    () => true,
    () => false,
  );
}

/** A failure does not keep the others from being stopped or started. */
async function forEach(
  cluster: DeployedCluster,
  request: "stop" | "start",
  { services, jobs }: Workloads,
): Promise<void> {
  const [names, problems] = [[...jobs, ...services], new Set<string>()];
  const params = request === "stop" ? { cause: currentCause() } : { isOfOperation: true };
  const work = async (): Promise<void> => {
    for (let name; (name = names.shift()) !== undefined;)
      for (const { host, error } of await mastersOf(cluster).each(request, { name, ...params }))
        if (error)
          problems.add(
            `${machineName(cluster, host)}${error.isMissed ? " could not be reached" : ""}: ${error.message}`,
          );
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  if (problems.size > 0) throw new Error([...problems].join("; "));
}
