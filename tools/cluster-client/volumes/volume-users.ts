import { progress } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { askJobs } from "../jobs";
import { launcherScript } from "../launcher-directory";
import { declaredReplicas } from "../replicas";
import { onLaunchers } from "../service-control";
import type { DeployedVolume } from "./deployed-volumes";
import { repeatUploads } from "./uploads";
import { volumeData } from "./volume-data";

/** The deployed services that use one of these volumes. */
export function usersOf(cluster: DeployedCluster, volumes: readonly DeployedVolume[]): string[] {
  const names = volumes.map(({ name }) => name);
  const replicas = declaredReplicas(cluster).filter((replica) =>
    replica.volumes?.some(({ name }) => names.includes(name)),
  );
  return [...new Set(replicas.map(({ service }) => service))];
}

/** The deployed jobs that use one of these volumes. */
async function jobsOf(cluster: DeployedCluster, volumes: readonly DeployedVolume[]): Promise<string[]> {
  const { jobs } = await askJobs(cluster);
  const isOne = (mount: { readonly name: string }) => volumes.some(({ name }) => name === mount.name);
  return jobs.filter((job) => job.volumes?.some(isOne)).map(({ job }) => job);
}

/** @throws Error if a master cannot be reached, because it may start the service again */
export async function pause(cluster: DeployedCluster, service: string): Promise<void> {
  progress(`stopping ${service}`);
  const missed = await onLaunchers(cluster, launcherScript("pause-service", service));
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
): Promise<void> {
  for (const service of [...(await jobsOf(cluster, volumes)), ...services]) await pause(cluster, service);
  for (const { host, resource } of volumes) await volumeData(cluster, host, "await-end", resource);
}

/** Starts them again with the files of the last deploy, without waiting for them. A master that was just replaced does not have them yet. */
export async function startUsers(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly DeployedVolume[],
): Promise<void> {
  for (const volume of volumes) await repeatUploads(cluster, volume);
  for (const service of [...services, ...(await jobsOf(cluster, volumes))]) {
    progress(`starting ${service}`);
    const resume = launcherScript("resume-service", service);
    const isNew = `case $said in *'no definition'* | *'not found'* | *'No such file'*) ;; *) echo "$said" >&2; exit 1 ;; esac`;
    await onLaunchers(cluster, `said=$(${resume} 2>&1) || ${isNew}`);
  }
}
