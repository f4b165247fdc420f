import { setTimeout as sleep } from "node:timers/promises";
import { COMMAND, ignoreClosedOutput, progress } from "../../terminal/print";
import { isMereInterrupt, SafeStop } from "../../terraform/safe-stop";
import type { DeployedCluster } from "../deployed-cluster";
import { queryJobs } from "../jobs";
import { mastersOf } from "../launcher";
import { settled } from "../launcher/masters";
import type { LauncherError } from "../launcher/session";
import { currentCause } from "../operations";
import { declaredReplicas } from "../replicas";
import { Interrupted } from "../ssh/stream";
import type { DeployedVolume } from "./deployed-volumes";
import { repeatUploads } from "./uploads";
import { type LockedVolume, runLockedAction, volumeData } from "./volume-data";

/** Time in which npx passes the same Ctrl-C on again, in milliseconds. */
const ECHO_MS = 600;

/** The deployed services that use one of these volumes. */
export async function usersOf(
  cluster: DeployedCluster,
  volumes: readonly DeployedVolume[],
): Promise<string[]> {
  const names = volumes.map(({ name }) => name);
  const replicas = (await declaredReplicas(cluster)).filter((replica) =>
    replica.volumes?.some(({ name }) => names.includes(name)),
  );
  return [...new Set(replicas.map(({ service }) => service))];
}

/** The deployed jobs that use one of these volumes. @throws Error if no master answers, because a job would stay stopped, or not stop */
async function jobsOf(cluster: DeployedCluster, volumes: readonly DeployedVolume[]): Promise<string[]> {
  const { jobs, isUnknown } = await queryJobs(cluster);
  if (isUnknown && volumes.length > 0)
    throw new Error(
      `no master has listed the jobs that use ${volumes.map(({ name }) => name).join(", ")}; run this command again`,
    );
  const isOne = (mount: { readonly name: string }) => volumes.some(({ name }) => name === mount.name);
  return jobs.filter((job) => job.volumes?.some(isOne)).map(({ job }) => job);
}

/** @throws Error if a master cannot be reached, because it may start the service again */
export async function stopForOperation(cluster: DeployedCluster, service: string): Promise<void> {
  progress(`stopping ${service}`);
  const { missed } = await mastersOf(cluster).all("stop", { name: service, cause: currentCause() });
  if (missed.length === 0) return;
  throw new Error(
    `${service} must stop on all masters, but ${missed.join(", ")} cannot be reached; repair that first`,
  );
}

/** Stops services and the jobs of volumes, and waits until no process has one of these. */
export async function stopUsers(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly DeployedVolume[],
  signal?: AbortSignal,
): Promise<void> {
  for (const service of [...(await jobsOf(cluster, volumes)), ...services]) {
    signal?.throwIfAborted();
    await stopForOperation(cluster, service);
  }
  signal?.throwIfAborted();
  for (const { host, resource } of volumes) await volumeData(cluster, host, "await-end", resource);
}

/**
 * Starts them again with the files of the last deploy, without waiting for them. Those that were stopped by hand stay stopped. A master
 * that was just replaced does not have them yet.
 */
export async function startUsers(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly DeployedVolume[],
): Promise<void> {
  for (const volume of volumes) await repeatUploads(cluster, volume);
  for (const service of services) await start(cluster, service);
  for (const job of await jobsOf(cluster, volumes)) await start(cluster, job);
}

async function start(cluster: DeployedCluster, service: string): Promise<void> {
  const responses = await mastersOf(cluster).each("start", { name: service, isOfOperation: true });
  const isNew = ({ code }: LauncherError) => code === "not-installed" || code === "no-launcher";
  settled(
    responses.map((one) => (one.error && isNew(one.error) ? { host: one.host, result: undefined } : one)),
    mastersOf(cluster).nameOf,
  );
  progress(
    responses.some(({ result }) => result?.staysStopped)
      ? `${service} stays stopped, because it was stopped by hand`
      : `starting ${service}`,
  );
}

/** Changes volumes while their services and jobs are stopped. These start again also after an error or Ctrl-C. */
export function whileStopped<T>(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly LockedVolume[],
  change: () => Promise<T>,
): Promise<T> {
  return withLateStop(cluster, services, volumes, (stop) => stop().then(change));
}

/** The same for a change that stops them itself, as late as it can. */
export async function withLateStop<T>(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly LockedVolume[],
  change: (stop: () => Promise<void>) => Promise<T>,
): Promise<T> {
  const state: { guard?: SafeStop; interrupts: number; hasFailed?: true } = { interrupts: 0 };
  const stop = async (): Promise<void> => {
    // Ctrl-C also ends the reader of a pipe, which must not end this command.
    process.stdout.removeAllListeners("error");
    ignoreClosedOutput();
    state.guard = new SafeStop();
    state.guard.tell = () => {
      state.interrupts++;
      progress("interrupted; please wait until the services are started again");
    };
    await stopUsers(cluster, services, volumes, state.guard.signal);
    state.guard.signal.throwIfAborted();
  };
  try {
    return await change(stop);
  } catch (error) {
    state.hasFailed = true;
    throw state.guard && isMereInterrupt(state.guard.signal, error) ? new Interrupted("interrupted") : error;
  } finally {
    using guard = state.guard;
    if (guard) await startAgain(cluster, services, volumes, state);
  }
}

/** Each Ctrl-C also ends the ssh that starts a service, so it is followed by another try. */
async function startAgain(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly LockedVolume[],
  state: { readonly interrupts: number; readonly hasFailed?: true },
): Promise<void> {
  const before = state.interrupts;
  if (before > 0) await sleep(ECHO_MS);
  if (state.hasFailed) {
    // A switch goes on without its ssh, or may have been killed halfway.
    for (const volume of volumes)
      await runLockedAction(cluster, volume, "end-operation").catch(() => undefined);
  }
  const failure = await startUsers(cluster, services, volumes).catch((error: Error) => error);
  if (state.interrupts > before) return startAgain(cluster, services, volumes, state);
  if (!failure) return;
  const advice =
    services.length > 0 ? `; to start the services, run: npx ${COMMAND} start ${services.join(" ")}` : "";
  throw new Error(`${failure.message}${advice}`, { cause: failure });
}
