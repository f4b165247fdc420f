/** `run --deps`: starts the services that one depends on, and runs the jobs. */
import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import {
  declaredReplicas,
  hasCompleted,
  isHealthy,
  isStopped,
  replicasOf,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import { jobNames } from "../../../client/cluster/jobs";
import { becomesHealthy, startService } from "../../../client/cluster/service-control";
import { COMMAND, progress, warn } from "../../../client/terminal/print";
import type { Declared } from "../../deploy/declared-services";
import { runJob } from "./run-job";

type Dependency = Declared["needs"][number];

/** How long a service may take to start, including the pull of its image, in seconds. */
const START_SEC = 900;

/** All that a service depends on, directly or not, each after its own dependencies. One may be started first, and awaited later. */
export function orderedDependencies(
  service: string,
  declared: readonly Pick<Declared, "service" | "needs">[],
): Dependency[] {
  const [dependencies, seen] = [new Map<string, Dependency>(), new Set<string>()];
  const visit = (name: string): void => {
    if (seen.has(name)) return;
    seen.add(name);
    const needs = declared.find((one) => one.service === name)?.needs ?? [];
    for (const need of needs) {
      visit(need.service);
      dependencies.set(need.service, { ...need, isAwaited: false });
    }
    // All start first, because one may need another to become healthy.
    for (const need of needs) if (need.isAwaited) dependencies.set(`await ${need.service}`, need);
  };
  visit(service);
  return [...dependencies.values()];
}

/**
 * Names the dependencies that have completed, such as a database after SIGTERM, which not even `--deps` repeats. Without that option, it
 * also names the stopped ones, which Docker Compose would start.
 */
export function mentionAbsent(
  dependencies: readonly Dependency[],
  replicas: readonly ReplicaStatus[],
  deps?: true,
): void {
  const needed = replicas.filter((one) => dependencies.some(({ service }) => service === one.service));
  const namesOf = (some: readonly ReplicaStatus[]) => [...new Set(some.map(({ service }) => service))];
  for (const name of namesOf(needed.filter(hasCompleted)))
    warn(`the dependency ${name} has exited with 0; if it must run: npx ${COMMAND} restart ${name}`);
  const stopped = namesOf(needed.filter(isStopped)).join(", ");
  if (stopped && !deps) warn(`these dependencies are stopped: ${stopped}; to start them, add --deps`);
}

/**
 * Leaves services alone that run, and jobs whose deployed version has succeeded. It prints only to standard error.
 *
 * @throws Error if one is not deployed, or fails
 */
export async function startDependencies(
  cluster: DeployedCluster,
  dependencies: readonly Dependency[],
): Promise<void> {
  const [all, jobs] = [await declaredReplicas(cluster), await jobNames(cluster)];
  const own = (name: string) => all.filter(({ service }) => service === name);
  const missing = dependencies.find(({ service }) => !jobs.includes(service) && own(service).length === 0);
  if (missing !== undefined) throw notDeployed(missing.service);
  for (const dependency of dependencies) {
    const { service, isAwaited } = dependency;
    const isReady = jobs.includes(service)
      ? isAwaited || (await runJob(cluster, service, { isDependency: true })) === 0
      : await startOrAwait(cluster, dependency, own(service));
    if (!isReady)
      throw new Error(
        `the dependency ${service} has failed, so the command did not run; see: npx ${COMMAND} logs ${service}`,
      );
  }
}

/** The error for a service or a job that only the program has. */
export function notDeployed(name: string): Error {
  return new Error(
    `${name} is not deployed yet; to install it without starting it, run: npx ${COMMAND} deploy --no-start`,
  );
}

async function startOrAwait(
  cluster: DeployedCluster,
  { service, isAwaited }: Dependency,
  before: readonly ReplicaStatus[],
): Promise<boolean> {
  const wasStopped = before.some(isStopped);
  if (isAwaited) return (!wasStopped && before.every(isHealthy)) || becomesHealthy(cluster, service);
  if (!wasStopped) return true;
  progress(`${service}: starting`);
  await startService(cluster, service);
  const deadline = Date.now() + START_SEC * 1000;
  for (;;) {
    const replicas = await replicasOf(cluster, service);
    if (replicas.every((one) => hasStarted(one, before))) return true;
    if (Date.now() >= deadline || replicas.some(({ unit }) => unit === "failed")) return false;
    await sleep(1000);
  }
}

/** As in Docker, one that exits at once has started too. */
function hasStarted(replica: ReplicaStatus, before: readonly ReplicaStatus[]): boolean {
  const { restarts = 0 } = before.find(({ task }) => task === replica.task) ?? {};
  return (
    hasCompleted(replica) ||
    replica.restarts > restarts + 1 ||
    replica.mesos.some(({ state }) => state === "TASK_RUNNING")
  );
}
