import { COMMAND } from "../../terminal/print";
import { ageText } from "../../terminal/past-time";
import { textTable } from "../../terminal/text";
import type { DeployedCluster } from "../deployed-cluster";
import { onEach } from "../ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import { type DeployedVolume, volumeNamed } from "./deployed-volumes";

/** The script for volumes on their agents. */
export const VOLUMES = "sudo /opt/cdktf-mesos/bin/volumes";

/** State of a volume, as its agent reports it. The fields have the same names in `status --json`. */
export interface VolumeState {
  /** `ok`, `no-disk` or `no-data`; `no-answer` if its agent cannot be reached, and `unknown` if that does not list it. */
  readonly state: string;
  /** This and `free_bytes` are for its whole file system. */
  readonly used_bytes?: number;
  readonly free_bytes?: number;
  /** How its last backup has ended: `none`, `ok` or `failed`. */
  readonly backup?: string;
  /** Time of the last backup that succeeded, in seconds since 1970; 0 without one. */
  readonly backup_time?: number;
}

/** A volume with its state. */
export type SeenVolume = DeployedVolume & { readonly seen: VolumeState };

/** Percentage from which a file system is reported as nearly full. */
export const FULL = 90;

/** On a large cluster, a login to every agent would take too long. */
export const MAX_QUERIED_AGENTS = 20;

/** Queries the states of volumes from their agents. */
export async function queryVolumes(
  cluster: DeployedCluster,
  volumes: readonly DeployedVolume[] = cluster.volumes ?? [],
): Promise<SeenVolume[]> {
  const runs = await onEach(cluster, [...new Set(volumes.map(({ host }) => host))], `${VOLUMES} status`);
  return volumes.map((volume) => {
    const { status, stdout = "" } = runs.find(({ host }) => host === volume.host) ?? {};
    const seen = status === SSH_COULD_NOT_CONNECT ? { state: "no-answer" } : readState(stdout, volume.name);
    return { ...volume, seen };
  });
}

/**
 * Records on a volume's agent how its last backup has ended.
 *
 * @param time of the last one that succeeded, in seconds since 1970; by default the agent works that out
 */
export async function noteBackup(
  cluster: DeployedCluster,
  { name, host }: DeployedVolume,
  result: "ok" | "failed",
  time?: number,
): Promise<void> {
  await onEach(cluster, [host], `${VOLUMES} note-backup ${name} ${result} ${time ?? ""}`.trimEnd());
}

/** Gives the new agents of volumes what the old ones have reported about their last backups. Only `status` and alerts need that. */
export async function noteBackups(cluster: DeployedCluster, before: readonly SeenVolume[]): Promise<void> {
  for (const { name, seen } of before) {
    if (seen.backup !== "ok" && seen.backup !== "failed") continue;
    await noteBackup(cluster, volumeNamed(cluster, name), seen.backup, seen.backup_time);
  }
}

/** Finds a volume in the output of `volumes status`. */
export function readState(output: string, name: string): VolumeState {
  const line = output.split("\n").find((one) => one.startsWith(`${name} `));
  const [, state, used, free, backup, time] = line?.split(" ") ?? [];
  if (state === undefined) return { state: "unknown" };
  return { state, used_bytes: Number(used), free_bytes: Number(free), backup, backup_time: Number(time) };
}

/** Table of volumes for people; no lines if there are none. */
export function volumeTable(volumes: readonly SeenVolume[], now = Date.now()): string[] {
  if (volumes.length === 0) return [];
  const rows = volumes.map(({ name, agent, seen }) => [name, agent, usage(seen), lastBackup(seen, now)]);
  return textTable(["volume", "agent", "used", "last backup"], rows);
}

function usage(seen: VolumeState): string {
  const { state, used_bytes: used = 0, free_bytes: free = 0 } = seen;
  return state === "ok" ? `${percent(seen)}% of ${((used + free) / 2 ** 30).toFixed(1)} GiB` : state;
}

function percent({ used_bytes: used = 0, free_bytes: free = 0 }: VolumeState): number {
  return percentUsed(used, free);
}

export function percentUsed(used: number, free: number): number {
  return Math.floor((100 * used) / (used + free || 1));
}

function lastBackup({ backup_time: time }: VolumeState, now: number): string {
  if (time === undefined) return "-";
  return time === 0 ? "never" : `${ageText(now / 1000 - time)} ago`;
}

/** The problems of volumes, each with its fix. Volumes that share an agent share its remarks. */
export function volumeRemarks(volumes: readonly SeenVolume[]): string[] {
  const failed = volumes.filter(({ seen }) => seen.backup === "failed");
  return [
    ...new Set(volumes.flatMap((volume) => problemOf(volume) ?? [])),
    ...failed.map(
      ({ name }) => `the last backup of ${name} failed; to see why, repeat it, or read the logs of its job`,
    ),
  ];
}

function problemOf(volume: SeenVolume): string | undefined {
  const { name, agent, folder, machine, disk, seen } = volume;
  const recover = `npx ${COMMAND} recover`;
  const onOwnHost: Readonly<Record<string, string>> = {
    "no-answer": `${agent} has volumes and does not answer; start it. If it is reinstalled, or you have replaced it in the program, run: ${recover}`,
    unknown: `${agent} does not have all its volumes; run npx ${COMMAND} deploy, or if it is reinstalled: ${recover}`,
    "no-data": `${name} has lost its data; to restore its backup, run: ${recover}\n  for an empty volume: ${recover} --start-empty ${name}`,
  };
  if (machine === undefined) return onOwnHost[seen.state];
  const problems: Readonly<Record<string, string>> = {
    "no-answer": `${agent} has volumes and does not answer; if it is lost, run: npx ${COMMAND} replace ${agent}`,
    unknown: `${agent} does not have all its volumes; run npx cdktf-mesos deploy`,
    "no-disk": `the disk of ${name} is not mounted; run npx cdktf-mesos deploy, or if it is gone: npx ${COMMAND} restore ${name} SNAPSHOT`,
    "no-data":
      `${name} has lost its data. If renew or replace was interrupted, run it again; otherwise: npx ${COMMAND} restore ${name}\n` +
      `  for an empty volume: npx ${COMMAND} ssh ${agent} 'sudo mkdir -p -m 700 ${folder} && sudo rm -f ${folder}/filled'`,
  };
  // the remarks on machines cover the disk of a folder
  if (percent(seen) < FULL || disk === undefined) return problems[seen.state];
  return `the disk of ${name} is ${percent(seen)}% full; deploy a larger 'sizeGiB'`;
}
