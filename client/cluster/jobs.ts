import type { JobRun, JobState } from "../../machines/protocol/requests/status";
import { COMMAND } from "../terminal/print";
import { localTime } from "../terminal/past-time";
import { textTable } from "../terminal/text";
import type { DeployedCluster } from "./deployed-cluster";
import { type ClusterMachines, withMachineNames } from "./machine-names";
import { isInScope } from "./environment-scope";
import { mastersOf } from "./launcher";

export type { JobRun, JobState };

/** The jobs of a cluster, and the master that has reported them. */
export interface KnownJobs {
  readonly jobs: readonly JobState[];
  readonly master?: string;
  /** No master has answered, so there may be jobs. */
  readonly isUnknown?: true;
}

const TIMED_OUT = "REASON_MAX_COMPLETION_TIME_REACHED";

const LOG = "sudo journalctl -u mesos-launcher";

/** Queries one master at a time. It prefers the leader's response; if none leads, any will do. */
export async function queryJobs(cluster: DeployedCluster): Promise<KnownJobs> {
  let known: KnownJobs | undefined;
  for (const master of cluster.masters) {
    const { result, error } = await mastersOf(cluster).responseOf(master, "jobs", {});
    const jobs = error?.code === "no-launcher" ? [] : result?.filter(({ job }) => isInScope(cluster, job));
    if (jobs === undefined) continue;
    if (jobs.length === 0) return known ?? { jobs };
    known = { jobs, master };
    if (cluster.masters.length === 1) break;
    if ((await mastersOf(cluster).responseOf(master, "is-leading", {})).result) break;
  }
  return known ?? { jobs: [], isUnknown: true };
}

export async function jobNames(cluster: DeployedCluster): Promise<string[]> {
  return (await queryJobs(cluster)).jobs.map(({ job }) => job);
}

/** Whether a job has neither failed nor is late. */
export function isJobHealthy({ failed, late }: JobState): boolean {
  return !failed && !late;
}

/** Lines of a table with the last and the next run of each job, in local time; none without jobs. */
export function jobTable(jobs: readonly JobState[]): string[] {
  if (jobs.length === 0) return [];
  const rows = jobs.map(({ job, last, next, late }) => [
    job,
    last === null ? "never" : minuteOf(last.began ?? 0),
    last === null ? "-" : resultOf(last),
    last?.exitCode?.toString() ?? "-",
    last === null ? "-" : `${last.seconds} s`,
    next === null ? "-" : `${minuteOf(next)}${late ? " late" : ""}`,
  ]);
  return textTable(["job", "last run", "result", "exit", "took", "next run"], rows);
}

/** Why jobs have failed or wait, and what to do. */
export function jobRemarks(cluster: ClusterMachines, jobs: readonly JobState[]): string[] {
  return jobs.flatMap(({ job, failed, late, waits, last, refused = [] }) => [
    ...refused,
    ...(failed
      ? [`${job} has failed: ${failureOf(last)}; for its output, run: npx ${COMMAND} logs ${job}`]
      : []),
    ...(waits === null ? [] : [`${job} waits: ${withMachineNames(cluster, waits)}`]),
    ...(late && waits === null ? [`${job} is late; see, on the leading master: ${LOG}`] : []),
  ]);
}

function failureOf(run: JobRun | null): string | undefined {
  return run?.message?.includes(TIMED_OUT)
    ? "it has reached its 'timeLimitSec'"
    : (run?.message ?? run?.state);
}

function resultOf({ state, ended, message }: JobRun): string {
  if (ended === null) return state === "TASK_RUNNING" ? "running" : "starting";
  if (message?.includes(TIMED_OUT)) return "timed out";
  if (state.startsWith("TASK_UNREACHABLE")) return "lost";
  return state === "TASK_FINISHED" ? "succeeded" : state.replace("TASK_", "").toLowerCase();
}

function minuteOf(time: number): string {
  return localTime(time).slice(0, "2026-12-24T03:00".length);
}
