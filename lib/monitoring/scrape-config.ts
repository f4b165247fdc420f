import { TASK_DOMAIN } from "../contracts/task-domain";
import type { NamedTask } from "./monitoring-props";
import {
  ALERTMANAGER_PORT,
  ALERTS_TASK,
  MASTERS_JOB,
  PAGE_TASK,
  PROMETHEUS_PORT,
} from "../contracts/monitoring-names";

/** Port for a DNS lookup whose results are only counted. */
const UNUSED_PORT = 1;

/**
 * Configuration of Prometheus: a job for each task, which finds all running replicas in DNS. The script
 * `start/prometheus` writes the files that it names.
 *
 * @param labels labels of all alerts that go to Alertmanager; without them, there is no Alertmanager
 * @see https://prometheus.io/docs/prometheus/2.42/configuration/configuration/
 */
export function prometheusConfig(tasks: readonly NamedTask[], labels?: Record<string, string>): object {
  // One on a lost agent must not hold up the alerts for the other.
  const alertmanagers = [{ dns_sd_configs: lookUp(ALERTS_TASK, ALERTMANAGER_PORT), timeout: "3s" }];
  return {
    global: {
      scrape_interval: "10s",
      scrape_timeout: "5s",
      evaluation_interval: "5s",
      external_labels: labels,
    },
    rule_files: ["rules.yml"],
    alerting: labels && { alertmanagers },
    scrape_configs: [
      ...tasks.map(scrapeConfig),
      // Each replica of Prometheus counts the replicas of tasks that it has found itself. No task can have the names of these two jobs.
      {
        job_name: "own_metrics",
        static_configs: [{ targets: [`localhost:${PROMETHEUS_PORT}`], labels: { job: PAGE_TASK } }],
      },
      // The metrics of the masters need a password, which the agent has.
      {
        job_name: "of_masters",
        metrics_path: "/masters",
        // The agent waits 4 seconds for a master that is lost.
        scrape_timeout: "9s",
        file_sd_configs: [{ files: ["masters.json"] }],
        relabel_configs: [{ target_label: "job", replacement: MASTERS_JOB }],
      },
    ],
  };
}

/** Prometheus counts the replicas that it finds, even if it drops them because they have no metrics. */
function scrapeConfig({ taskName, metricsPort, fixedAddress }: NamedTask): object {
  return {
    job_name: taskName,
    dns_sd_configs: lookUp(fixedAddress ? `tasks.${taskName}` : taskName, metricsPort ?? UNUSED_PORT),
    ...(metricsPort === undefined && { relabel_configs: [{ action: "drop" }] }),
  };
}

function lookUp(name: string, port: number): object[] {
  return [{ names: [`${name}.${TASK_DOMAIN}`], type: "A", port, refresh_interval: "5s" }];
}
