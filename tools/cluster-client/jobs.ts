import { COMMAND } from "../terminal/command-name";
import { localTime } from "../terminal/past-time";
import { textTable } from "../terminal/text-table";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import { onEach } from "./ssh/run";

/** A job as a master reports it. Times are in seconds since 1970. */
export interface JobState {
  readonly job: string;
  readonly schedule: string | null;
  readonly timeZone: string | null;
  /** When its next run is due; in the past if that run has not started yet. */
  readonly next: number | null;
  /** Whether its last run has failed, and has no try left. */
  readonly failed: boolean;
  /** Whether a run has been due for five minutes. */
  readonly late: boolean;
  /** Why that run does not start, if the master knows. */
  readonly waits: string | null;
  /** End of its last success. */
  readonly succeeded: number | null;
  readonly last: JobRun | null;
  /** The stack that it has left, if no other has taken it over. */
  readonly left_by?: string;
  /** Absent if it is not protected. */
  readonly protection?: "report" | "enforce";
  /** The undeclared connections that it has tried within the last hour, each with its fix. */
  readonly refused?: readonly string[];
  /** Its mounts. Absent if it has none. */
  readonly volumes?: readonly { readonly name: string }[];
}

/** A run of a job. */
export interface JobRun {
  readonly task: string;
  readonly state: string;
  readonly began: number;
  /** Null while it runs. */
  readonly ended: number | null;
  readonly seconds: number;
  readonly exitCode: number | null;
  readonly message: string | null;
}

/** The jobs of a cluster, and the master that has reported them. */
export interface KnownJobs {
  readonly jobs: readonly JobState[];
  readonly master?: string;
  /** No master has answered, so there may be jobs. */
  readonly isUnknown?: true;
}

const TIMED_OUT = "REASON_MAX_COMPLETION_TIME_REACHED";

const LOG = "sudo journalctl -u mesos-launcher";

/** Exit code of a master that does not lead. */
const FOLLOWS = 3;

/** Masters without jobs print nothing. */
const ASK =
  `sudo ls ${LAUNCHER_DIRECTORY}/jobs 2>/dev/null | grep -q '[.]job$' || exit 0; ` +
  `${launcherScript("job-status")} || exit 1; ${launcherScript("is-leading")} || exit ${FOLLOWS}`;

/** Asks the masters in turn. The leading one knows best; if none leads, any that answers will do. */
export async function askJobs(cluster: DeployedCluster): Promise<KnownJobs> {
  let known: KnownJobs | undefined;
  for (const master of cluster.masters) {
    const [run] = await onEach(cluster, [master], ASK);
    if (run?.status !== 0 && run?.status !== FOLLOWS) continue;
    if (run.stdout !== "") known = { jobs: JSON.parse(run.stdout) as JobState[], master };
    known ??= { jobs: [] };
    if (run.status === 0) break;
  }
  return known ?? { jobs: [], isUnknown: true };
}

/** Names of all jobs. */
export async function jobNames(cluster: DeployedCluster): Promise<string[]> {
  return (await askJobs(cluster)).jobs.map(({ job }) => job);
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
    last === null ? "never" : minuteOf(last.began),
    last === null ? "-" : resultOf(last),
    last?.exitCode?.toString() ?? "-",
    last === null ? "-" : `${last.seconds} s`,
    next === null ? "-" : `${minuteOf(next)}${late ? " late" : ""}`,
  ]);
  return textTable(["job", "last run", "result", "exit", "took", "next run"], rows);
}

/** Why jobs have failed or wait, and what to do. */
export function jobRemarks(jobs: readonly JobState[]): string[] {
  return jobs.flatMap(({ job, failed, late, waits, last, refused = [] }) => [
    ...refused,
    ...(failed
      ? [`${job} has failed: ${failureOf(last)}; for its output, run: npx ${COMMAND} logs ${job}`]
      : []),
    ...(waits === null ? [] : [`${job} waits: ${waits}`]),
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
