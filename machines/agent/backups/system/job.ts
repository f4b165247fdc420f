/** The settings of a scheduled backup, and its places on the agent. */
import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { ContainerSpec } from "../../../../lib/contracts/container-spec";
import { run } from "./programs";

export const ROOT = "/opt/cdktf-mesos";

/** The folder of the unit `mesos-backups`. */
export const RUN = "/run/mesos-backups";

/** @throws Error if that unit does not run */
export function requireCopyService(): void {
  if (!existsSync(`${RUN}/socket`))
    throw new Error("the agent does not copy volumes; see there: systemctl status mesos-backups");
}

export interface Job {
  readonly name: string;
  /** The folder of the volume. */
  readonly folder: string;
  /** The resource by which Mesos knows the volume. */
  readonly resource: string;
  readonly volume: string;
  readonly cluster: string;
  readonly keep: number;
  /** How long it waits before it creates the repository. Two agents that do so at once would damage it. */
  readonly delaySec: number;
}

/** @param args `FOLDER RESOURCE JOB KEEP DELAY`, from `volume-backup.ts` in the library */
export function jobOf(args: readonly string[]): Job {
  const [folder = "", resource = "", name = "", keep, delay] = args;
  if (args.length !== 5 || !(Number(keep) >= 1))
    throw new Error("usage: back-up-volume FOLDER RESOURCE JOB KEEP DELAY | check");
  const [volume, cluster] = [basename(folder), basename(dirname(folder))];
  return { name, folder, resource, volume, cluster, keep: Number(keep), delaySec: Number(delay) };
}

/**
 * Lets restic use the job's IAM role, if it has one.
 *
 * @param owner `JOB.PID`, outside of the job's container
 */
export async function useRole(spec: ContainerSpec | undefined, ...owner: string[]): Promise<void> {
  if (spec?.role === undefined) return;
  const { code, stdout, stderr } = await run("env", ["-i", `${ROOT}/bin/serve-role`, ...owner]);
  if (code !== 0) throw new Error(stderr.trim());
  for (const [, name = "", value] of stdout.matchAll(/^(\w+)=(.*)$/gm)) process.env[name] = value;
}
