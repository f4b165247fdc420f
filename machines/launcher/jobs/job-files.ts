/**
 * The jobs that deploys have installed on this master. The folder `jobs` has:
 *
 * - `JOB.json`: its definition, with its spec and its secrets.
 * - `JOB.job`: a `JobRecord`.
 * - `JOB.asked`: the time of the last run that a deploy or a person has requested.
 * - `JOB.former`: the hashes that its definition had before it moved, one a line.
 * - `JOB.paused`: no run may start, as while its volumes are restored; see model/stop.ts.
 * - `JOB.runs`: the record of its runs, which only the launcher's process writes.
 *
 * For commands, the process also writes why runs do not start: see `statusFiles`.
 */
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import type { JobSettings } from "../../../lib/contracts/task-spec";
import { parseJson } from "../../runtime/model/definition";
import { namesWith } from "../../runtime/model/paths";
import type { Store } from "../../runtime/system/ports";
import { parseRuns, type Run } from "./runs";
import { STOPPED_EXTENSION } from "../model/stop";

/** The settings by which the launcher decides when a job runs. It has no secret. */
export interface JobRecord extends JobSettings {
  readonly hash: string;
  /** The time of the deploy that changed it last, in seconds since 1970. */
  readonly declaredAt: number;
}

/** Stands for a damaged record. No run starts then. */
const DAMAGED: JobRecord = {
  hash: "-",
  declaredAt: NaN,
  tries: NaN,
  timeLimitSec: NaN,
  startTimeoutSec: NaN,
  timeZone: "UTC",
};

export interface Job extends JobRecord {
  readonly name: string;
  /** The time of the last requested run, as in the id of a task, or 0. */
  readonly asked: number;
  /** The newest first. */
  readonly runs: readonly Run[];
  readonly refusal?: Refusal;
}

/** When this master could not start a run, and why. */
export interface Refusal {
  readonly at: number;
  readonly why: string;
}

export function jobFile(
  { paths }: Store,
  job: string,
  kind: "json" | "job" | "asked" | "former" | "stopped" | "runs",
): string {
  return `${paths.jobs}/${job}.${kind === "stopped" ? STOPPED_EXTENSION : kind}`;
}

export function isStopped(host: Store, job: string): boolean {
  return host.files.exists(jobFile(host, job, "stopped"));
}

/** A deploy accepts a run with one of these hashes like a run of the installed definition. */
export function formerHashes(host: Store, job: string): string[] {
  return host.files.read(jobFile(host, job, "former"))?.match(/\S+/g) ?? [];
}

export function writeFormerHashes(host: Store, job: string, hashes: readonly string[]): void {
  if (hashes.length === 0) host.files.remove(jobFile(host, job, "former"));
  else host.files.write(jobFile(host, job, "former"), `${hashes.join("\n")}\n`);
}

/** The files about jobs that a reboot removes. */
export function statusFiles({ paths }: Store) {
  const folder = `${paths.run}/jobs`;
  return {
    folder,
    /** Why no run of any job starts, or an empty line. */
    waits: `${folder}/waits`,
    metrics: `${folder}/metrics`,
    folderOf: (job: string) => `${folder}/${job}`,
    refusal: (job: string) => `${folder}/${job}/refusal`,
  };
}

export const jobNames = ({ files, paths }: Store): string[] => namesWith(files.list(paths.jobs), ".job");

/**
 * Undefined if this master has no such job.
 *
 * @param runs its record, if the caller has that already
 */
export function readJob(host: Store, name: string, runs?: readonly Run[]): Job | undefined {
  const line = host.files.read(jobFile(host, name, "job"));
  if (line === undefined) return undefined;
  const refusal = /^(\d+) (.*)/.exec(host.files.read(statusFiles(host).refusal(name)) ?? "");
  return {
    ...(parseJson<JobRecord>(line) ?? DAMAGED),
    name,
    asked: Number(host.files.read(jobFile(host, name, "asked"))) || 0,
    runs: runs ?? parseRuns(host.files.read(jobFile(host, name, "runs"))),
    refusal: refusal === null ? undefined : { at: Number(refusal[1]), why: refusal[2] ?? "" },
  };
}

/** Undefined if the file is missing or damaged. */
export function readJobDefinition(host: Store, job: string): TaskInfo | undefined {
  return parseJson<TaskInfo>(host.files.read(jobFile(host, job, "json")));
}
