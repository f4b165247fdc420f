/** Passes the records of a job on, and takes them over. */
import type { HandOver } from "../../protocol/hand-over-format";
import type { Host } from "../../runtime/system/ports";
import { formerHashes, type Job, jobFile } from "../jobs/job-files";
import { lineOf } from "../jobs/runs";
import { readStop } from "../model/stop";
import { currentPinToken } from "../pins/current";
import { readHandOver } from "./files";

export function jobHandOver(host: Host, { name, hash, declaredAt, asked, runs }: Job): HandOver {
  const stop = readStop(host, jobFile(host, name, "stopped"));
  return {
    name,
    hash,
    pin: currentPinToken(host, name),
    pausedAt: stop?.at,
    stoppedFor: stop?.cause,
    job: { declaredAt, asked, former: formerHashes(host, name), runs: runs.map(lineOf).join("") },
  };
}

/**
 * Writes the records that a job has had before a master was replaced. Call it before the job is installed.
 *
 * @param installed the job as this master has it; its own records are then the newer ones
 * @returns those records, unless the definition has changed since
 */
export function takeOverJob(
  host: Host,
  { name, hash }: Pick<Job, "name" | "hash">,
  installed: Job | undefined,
): HandOver | undefined {
  const handed = readHandOver(host, name);
  if (handed?.job === undefined) return undefined;
  if (installed !== undefined) return installed.hash === hash ? jobHandOver(host, installed) : undefined;
  const { runs, asked } = handed.job;
  if (runs !== "") host.files.write(jobFile(host, name, "runs"), runs);
  if (asked > 0) host.files.write(jobFile(host, name, "asked"), `${asked}\n`);
  return handed.hash === hash ? handed : undefined;
}
