import type { WatchedTask } from "../watched-tasks";
import { lastKnown, type Recording, relabel, since } from "./promql";

/** Condition that a task runs fewer replicas than declared. */
export const TOO_FEW = "task:copies:running < task:copies:declared";

/** Requests that customers or other services made. Health checks and Prometheus make the others. */
const REAL = "route!~'/?(health|metrics)'";

/** Replicas of each task that DNS lists: those that run and have not been killed for failing health checks. */
const LISTED = relabel("prometheus_sd_discovered_targets{name='scrape'}", "config", "task");

const SCALED = relabel("mesos_service_scaled_replicas", "name", "task");

/** The number of a task that was scaled replaces that of the program. While no master leads, the last one holds. */
const SCALED_SERIES: readonly Recording[] = [
  {
    record: "task:copies:scaled",
    expr: `max by (task) (${SCALED}) or (task:copies:scaled unless on () mesos_master_elected == 1)`,
  },
  { record: "task:copies:declared", expr: "(task:copies:scaled and task:copies:coded) or task:copies:coded" },
];

/** Series with what the program declares about its tasks. */
export function declaredSeries(tasks: readonly WatchedTask[]): Recording[] {
  const fact = (record: string, labels: Recording["labels"], expr = "vector(1)") => ({
    record,
    expr,
    labels,
  });
  const ending = new Set(tasks.filter(({ mayComplete }) => mayComplete).map(({ taskName }) => taskName));
  // A task that has completed explains no failure of those with a link to it.
  const need = (other: string) =>
    ending.has(other) ? `vector(1) unless on () task:copies:declared{task='${other}'} == 0` : undefined;
  const coded = tasks.map(({ taskName: task, copies, mayComplete }) =>
    fact(
      "task:copies:coded",
      { task },
      mayComplete ? `${copies} - (${completed(task)})` : `vector(${copies})`,
    ),
  );
  const relations = tasks.flatMap(({ taskName: task, needs, affects }) => [
    ...needs.map((other) => fact("task:needs", { task: other, who: task }, need(other))),
    ...(affects.length === 0 ? [] : [fact("task:affects", { task, affects: affects.join(", ") })]),
  ]);
  return [...coded, ...SCALED_SERIES, ...relations];
}

/** The number of a task's replicas that have completed: according to the leading master, or else to any that has answered lately. */
function completed(task: string): string {
  const metric = `mesos_service_completed_replicas{name='${task}'}`;
  return `max(${metric} and on (master) mesos_master_elected == 1) or max(last_over_time(${metric}[1h])) or vector(0)`;
}

/** Series about tasks, routes, volumes and jobs. Of a task's CPU and memory, they have those of its busiest replica. */
export const TASK_SERIES: readonly Recording[] = [
  { record: "task:copies:running", expr: `max by (task) (${LISTED}) and task:copies:declared` },
  since("task:missing:since", TOO_FEW, "task"),
  { record: "task:cpus:used", expr: "max by (task) (rate(mesos_task_cpu_seconds_total[2m]))" },
  { record: "task:memory:used", expr: "max by (task) (mesos_task_memory_bytes)" },
  { record: "task:cpus:reserved", expr: "max by (task) (mesos_task_cpus_reserved)" },
  { record: "task:memory:reserved", expr: "max by (task) (mesos_task_memory_reserved_bytes)" },
  { record: "task:memory:limit", expr: "max by (task) (mesos_task_memory_limit_bytes)" },
  { record: "copy:started:seconds", expr: "max by (task, copy, version) (mesos_task_started_seconds)" },
  { record: "task:deployed:seconds", expr: "max by (task) (mesos_task_deployed_seconds)" },
  { record: "route:requests:rate", expr: "sum by (route, task) (rate(mesos_route_responses_total[1m]))" },
  {
    record: "route:failures:rate",
    expr: "sum by (route, task) (rate(mesos_route_responses_total{code='5xx'}[1m]))",
  },
  { record: "route:response:seconds", expr: "max by (route) (mesos_route_response_seconds)" },
  lastKnown("route:certificate:end", "min by (route) (mesos_route_certificate_end_seconds)"),
  // The routers count the requests of tasks that do not count them.
  { record: "task:requests:rate", expr: `${requests(REAL)} or sum by (task) (route:requests:rate)` },
  {
    record: "task:failures:rate",
    expr: `${requests(`${REAL}, status_code=~'5..'`)} or sum by (task) (route:failures:rate)`,
  },
  {
    record: "task:response:p95",
    expr: `histogram_quantile(0.95, sum by (task, le) (${measured("bucket", REAL)}))`,
  },
  lastKnown("volume:present", "max by (volume, agent) (mesos_volume_present)"),
  lastKnown("volume:free:bytes", "max by (volume, agent) (mesos_volume_free_bytes)"),
  lastKnown(
    "volume:used:ratio",
    "max by (volume, agent) (mesos_volume_used_bytes / (mesos_volume_used_bytes + mesos_volume_free_bytes))",
  ),
  lastKnown("volume:backup:failed", "max by (volume) (mesos_volume_backup_failed)"),
  lastKnown("volume:backup:seconds", "max by (volume) (mesos_volume_backup_timestamp_seconds)"),
  ...["running", "failed", "late"].map((state) => ofLeader(`job:${state}`, state)),
  ofLeader("job:due:seconds", "due_timestamp_seconds"),
  ofLeader("job:succeeded:seconds", "succeeded_timestamp_seconds"),
];

/** @see https://github.com/microservices-demo/catalogue/blob/0.3.5/cmd/cataloguesvc/main.go */
function measured(part: string, labels: string): string {
  return relabel(`rate(request_duration_seconds_${part}{${labels}}[1m])`, "job", "task");
}

function requests(labels: string): string {
  return `sum by (task) (${measured("count", labels)})`;
}

/** All masters follow the runs of jobs, but only the leading one knows all of them. */
function ofLeader(record: string, metric: string): Recording {
  const query = `max by (name) (mesos_job_${metric} and on (master) mesos_master_elected == 1)`;
  // not `lastKnown`: a job that runs has no due time, also while an agent is away
  return { record, expr: `${query} or (${record} and on () masters:leaderless)` };
}
