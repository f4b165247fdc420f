/** Stops the tasks and the masters of a cluster, and later starts the same tasks again. */
import * as path from "node:path";
import { text } from "node:stream/consumers";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "../../cluster-client/launcher-directory";
import {
  askReplicas,
  declaredReplicas,
  hasCompleted,
  isStopped,
  type ReplicaStatus,
} from "../../cluster-client/replicas";
import { onLaunchers } from "../../cluster-client/service-control";
import { onMaster } from "../../cluster-client/ssh/run";
import { outputOf, startScript } from "../../cluster-client/ssh/stream";
import { COMMAND } from "../../terminal/command-name";
import { progress } from "../../terminal/print";
import { shellWord } from "../../terminal/shell-word";

const SCRIPT = path.join(__dirname, "bin/pause-cluster");

/** Each call of the launcher is a process of Node, and a master may have little memory. */
const AT_ONCE = 6;

/** Names of the services and jobs to stop, and to start again. */
export interface Workloads {
  readonly services: readonly string[];
  readonly jobs: readonly string[];
}

/** An entry of the launcher's `list-declarations`. */
interface Declaration {
  readonly name: string;
  readonly isJob?: boolean;
  readonly isPaused: boolean;
}

/**
 * Leaves out services that have completed, and everything that the user has stopped.
 *
 * @param noted names that an interrupted run has stopped
 */
export function workloadsAmong(
  replicas: readonly ReplicaStatus[],
  declarations: readonly Declaration[],
  noted: readonly string[],
): Workloads {
  const active = replicas.filter(
    (one) => noted.includes(one.service) || !(isStopped(one) || hasCompleted(one)),
  );
  const jobs = declarations.filter(
    ({ name, isJob, isPaused }) => isJob && (!isPaused || noted.includes(name)),
  );
  return { services: [...new Set(active.map(({ service }) => service))], jobs: jobs.map(({ name }) => name) };
}

/**
 * Asks the masters.
 *
 * @throws Error if a master could not start one of them again
 */
export async function askWorkloads(cluster: DeployedCluster): Promise<Workloads> {
  const { replicas, declarations } = installedOn(cluster);
  const noted = (await onMasters(cluster, "noted")).flatMap((lines) => lines.split("\n")).filter(Boolean);
  const workloads = workloadsAmong(replicas, declarations, noted);
  // After an interruption, or without Mesos, only this command can bring the cluster back.
  if (noted.length === 0 && cluster.masters.length > 1 && mesosAnswers(cluster))
    requireOnAllMasters(cluster, [...workloads.services, ...workloads.jobs]);
  return workloads;
}

/** Each master starts the services again from its own definitions. A new one has none until a deploy has finished. */
function requireOnAllMasters(cluster: DeployedCluster, names: readonly string[]): void {
  const problems = cluster.masters.slice(1).flatMap((master) => {
    const { replicas, declarations } = installedOn({ ...cluster, masters: [master] });
    const known = [...replicas.map(({ service }) => service), ...declarations.map(({ name }) => name)];
    const missing = names.filter((name) => !known.includes(name));
    return missing.length === 0 ? [] : `  ${master}: ${missing.join(", ")}`;
  });
  if (problems.length === 0) return;
  throw new Error(
    [
      "nothing was changed, because these masters lack services or jobs, and could not start them again:",
      ...problems,
      `If add-masters has failed, run it again; otherwise run: npx ${COMMAND} deploy --repair`,
      "If you cannot deploy because the secret is lost, stop each of them first:",
      `  npx ${COMMAND} ssh ${cluster.masters[0]} -- sudo /opt/cdktf-mesos/launcher/bin/pause-service NAME`,
    ].join("\n"),
  );
}

/** Asks the first master. */
function installedOn(cluster: DeployedCluster): { replicas: ReplicaStatus[]; declarations: Declaration[] } {
  if (!hasLauncher(cluster)) return { replicas: [], declarations: [] };
  const { stdout } = onMaster(cluster, launcherScript("list-declarations"));
  return { replicas: declaredReplicas(cluster), declarations: JSON.parse(stdout) as Declaration[] };
}

/** The replicas that the first master declares. */
export function installedReplicas(cluster: DeployedCluster): ReplicaStatus[] {
  return hasLauncher(cluster) ? declaredReplicas(cluster) : [];
}

/** A cluster without tasks has none. */
function hasLauncher(cluster: DeployedCluster): boolean {
  return onMaster(cluster, `sudo ls ${LAUNCHER_DIRECTORY}/bin || true`).stdout.split("\n").includes("status");
}

/** Stops the tasks cleanly, while the old passwords still work. */
export async function stopWorkloads(cluster: DeployedCluster, workloads: Workloads): Promise<void> {
  await onMasters(cluster, "note", ...workloads.services, ...workloads.jobs);
  // After an interruption, or with a wrong secret, Mesos only works again once this command has finished.
  if (mesosAnswers(cluster)) await forEach(cluster, "pause-service", workloads);
  else progress("  Mesos does not answer, so no task can be stopped; going on");
}

export async function stopMesos(cluster: DeployedCluster): Promise<void> {
  await onMasters(cluster, "stop-mesos");
}

export async function startWorkloads(cluster: DeployedCluster, workloads: Workloads): Promise<void> {
  await forEach(cluster, "resume-service", workloads);
  await onMasters(cluster, "forget");
}

function mesosAnswers(cluster: DeployedCluster): boolean {
  try {
    askReplicas(cluster);
    return true;
  } catch {
    return false;
  }
}

async function forEach(
  cluster: DeployedCluster,
  script: string,
  { services, jobs }: Workloads,
): Promise<void> {
  const names = [...jobs, ...services].map(shellWord).join(" ");
  if (names === "") return;
  const missed = await onLaunchers(
    cluster,
    `echo ${names} | xargs -n 1 -P ${AT_ONCE} ${launcherScript(script)}`,
  );
  if (missed.length > 0) throw new Error(`these masters could not be reached: ${missed.join(", ")}`);
}

function onMasters(cluster: DeployedCluster, ...args: string[]): Promise<string[]> {
  return Promise.all(
    cluster.masters.map((host) => text(outputOf(startScript(cluster, host, SCRIPT, ...args)))),
  );
}
