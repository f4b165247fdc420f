import { progress } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { launcherScript } from "../launcher-directory";
import { declaredReplicas } from "../replicas";
import { onLaunchers } from "../service-control";
import type { DeployedVolume } from "./deployed-volumes";
import { volumeData } from "./volume-data";

/** The deployed services that use one of these volumes. */
export function usersOf(cluster: DeployedCluster, volumes: readonly DeployedVolume[]): string[] {
  const names = volumes.map(({ name }) => name);
  const replicas = declaredReplicas(cluster).filter((replica) =>
    replica.volumes?.some(({ name }) => names.includes(name)),
  );
  return [...new Set(replicas.map(({ service }) => service))];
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

/** Stops services, and waits until no process has one of their volumes. */
export async function stopUsers(
  cluster: DeployedCluster,
  services: readonly string[],
  volumes: readonly DeployedVolume[],
): Promise<void> {
  for (const service of services) await pause(cluster, service);
  for (const { host, resource } of volumes) await volumeData(cluster, host, "await-end", resource);
}

/** Starts services again, without waiting for them. A master that was just replaced does not have them yet. */
export async function startUsers(cluster: DeployedCluster, services: readonly string[]): Promise<void> {
  for (const service of services) {
    progress(`starting ${service}`);
    const resume = launcherScript("resume-service", service);
    const isNew = `case $said in *'no definition'* | *'not found'* | *'No such file'*) ;; *) echo "$said" >&2; exit 1 ;; esac`;
    await onLaunchers(cluster, `said=$(${resume} 2>&1) || ${isNew}`);
  }
}
