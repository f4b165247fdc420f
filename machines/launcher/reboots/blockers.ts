/** Why a machine may not reboot now. Each function gives the reason, or undefined if it has none. */
import type { ReplicaStatus } from "../../protocol/requests/status";
import { LABELS } from "../../runtime/model/definition";
import { MOVING_LABEL } from "../../runtime/model/framework-info";
import type { MasterState } from "../../runtime/model/mesos-json";
import type { FirstMaster } from "./first-master";
import { checkCluster, listReplicas } from "./programs";
import { ageOf, type Plan, readMasters } from "./records";

/** How long reboots wait after a deploy or a command has changed something. */
const DEPLOY_SEC = 600;
/** How long they wait after `renew` has begun with a machine. */
const RENEW_SEC = 1800;

const NO_LEADER = "no master was leading";

/**
 * A blocker for all machines. The cheap checks come first.
 *
 * @param drained the address of an agent whose remaining tasks may be unhealthy, because the drain has cut them off from each other
 */
export async function commonBlocker(
  host: FirstMaster,
  plan: Plan,
  drained?: string,
): Promise<string | undefined> {
  return (
    recentWork(host) ??
    (await missingMachine(host, plan)) ??
    unhealthyReplicas(await listReplicas(host), drained)
  );
}

function recentWork(host: FirstMaster): string | undefined {
  const { files, paths } = host;
  if (!files.exists(paths.plan)) return "reboots were turned off";
  if (ageOf(host, paths.suspension) < RENEW_SEC) return "renew was running";
  // The launcher opens the lock of a service for each change.
  const locks = files.list(paths.run).filter((name) => name.endsWith(".service.lock"));
  const traces = [paths.plan, ...locks.map((name) => `${paths.run}/${name}`)];
  const isRecent = traces.some((path) => ageOf(host, path) < DEPLOY_SEC);
  return isRecent ? "a deploy or a command had just changed the cluster" : undefined;
}

async function missingMachine(
  host: FirstMaster,
  { agents, masters, isElastic }: Plan,
): Promise<string | undefined> {
  for (const [reason, check, ...args] of [
    ["a master was missing", "masters", masters],
    ["an agent was missing", "agents", agents, isElastic],
    ["Weave did not connect all machines", "mesh", agents + masters, isElastic],
  ] as const) {
    const { hasPassed, details } = await checkCluster(host, check, ...args);
    if (!hasPassed) return `${reason} (${details})`;
  }
  if (masters === 1) return undefined;
  for (const master of readMasters(host))
    if (!(await checkCluster(host, "zookeeper", master)).hasPassed)
      return `ZooKeeper on ${master} did not serve`;
  return undefined;
}

/** Services that were stopped by hand do not count. */
function unhealthyReplicas(
  replicas: readonly ReplicaStatus[] | undefined,
  drained?: string,
): string | undefined {
  if (replicas === undefined) return NO_LEADER;
  const names = replicas
    .filter(
      ({ unit, mesos }) =>
        unit !== "inactive" &&
        !mesos.some(({ well, agent }) => well || (drained !== undefined && agent === drained)),
    )
    .map(({ task }) => task.replace(/-\d{14}$/, ""));
  return names.length === 0 ? undefined : `not healthy: ${[...new Set(names)].sort().join(", ")}`;
}

/**
 * The blocker among the tasks, for each address. A job would fail with its agent, and may with the master that started it. A task that
 * still moves has no healthy successor, which stops all machines.
 */
export function taskBlockers(
  state: MasterState | undefined,
  masters: readonly string[],
): (address: string) => string | undefined {
  if (state === undefined) return () => NO_LEADER;
  const agents = new Map(state.slaves?.map(({ id, hostname }) => [id, hostname]));
  const reasons = new Map<string | undefined, string>();
  for (const { labels, tasks = [] } of state.frameworks ?? []) {
    const isMoving = labels?.some(({ key }) => key === MOVING_LABEL);
    for (const task of tasks.filter((one) => /STAGING|STARTING|RUNNING|KILLING/.test(one.state))) {
      if (isMoving) return () => `${task.name} had no healthy successor`;
      if (!task.labels?.some(({ key }) => key === LABELS.job)) continue;
      for (const address of [agents.get(task.slave_id), ...masters])
        reasons.set(address, `the job ${task.name} was running`);
    }
  }
  return (address) => reasons.get(address);
}
