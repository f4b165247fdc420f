// Needed by release 5f41f44, whose programs may import it.
import { alert } from "./alert";
import { clusterAlerts, MASTERS_JOB, type MeasuredCluster } from "./cluster-metrics";
import type { MonitoredTask } from "../../monitoring/monitored-task";

/** Names of the alerts, with what each reports of a task. */
export const ALERT_TITLES = {
  CopiesMissing: "too few copies run",
  TooManyCopies: "too many copies run",
  NoAnswer: "a copy does not answer",
};

/** Copies of each task that Mesos-DNS lists: those that run and have not been killed for failing health checks. */
const RUNNING =
  'max by (task) (label_replace(prometheus_sd_discovered_targets{name="scrape"}, "task", "$1", "config", "(.+)"))';

/**
 * Rules of Prometheus: the series `task:copies:declared` and `task:copies:running`, and the alerts.
 *
 * @param cluster the measured cluster, if masters, Mesos and Weave are measured too
 * @see https://prometheus.io/docs/prometheus/2.42/configuration/alerting_rules/
 */
export function alertRules(tasks: readonly MonitoredTask[], cluster?: MeasuredCluster): object {
  const declared = tasks.map(({ taskName: task, copies = 1 }) => ({
    record: "task:copies:declared",
    expr: `vector(${copies})`,
    labels: { task },
  }));
  const rules = [
    ...declared,
    { record: "task:copies:running", expr: RUNNING },
    ...taskAlerts(cluster === undefined ? "up" : `up{job!="${MASTERS_JOB}"}`),
    ...(cluster === undefined ? [] : clusterAlerts(cluster)),
  ];
  return { groups: [{ name: "tasks", rules }] };
}

/** @param up selects the metric `up` of all tasks */
function taskAlerts(up: string): object[] {
  const titled = (name: keyof typeof ALERT_TITLES, expr: string, duration?: string) =>
    alert(name, ALERT_TITLES[name], expr, duration);
  return [
    titled("CopiesMissing", "task:copies:running < on (task) task:copies:declared"),
    // an update may run the old and the new version side by side
    titled("TooManyCopies", "task:copies:running > on (task) task:copies:declared", "5m"),
    titled("NoAnswer", `label_replace(${up} == 0, "task", "$1", "job", "(.+)")`, "1m"),
  ];
}
