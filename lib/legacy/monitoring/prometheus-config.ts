// Needed by release 5f41f44, whose programs may import it.
import { TASK_DOMAIN } from "../../contracts/task-domain";
import { mastersJob } from "./cluster-metrics";
import type { MonitoredTask } from "../../monitoring/monitored-task";

/** File with the alerts, beside the configuration. */
export const RULES_FILE = "rules.yml";

/** Port for a DNS lookup whose results are only counted. */
const UNUSED_PORT = 1;

/**
 * Configuration of Prometheus: a job for each task, which finds all running copies by the task's name in DNS.
 *
 * @param withMasters whether it measures the masters too
 * @see https://prometheus.io/docs/prometheus/2.42/configuration/configuration/
 */
export function prometheusConfig(tasks: readonly MonitoredTask[], withMasters = false): object {
  return {
    global: { scrape_interval: "10s", scrape_timeout: "5s", evaluation_interval: "5s" },
    rule_files: [RULES_FILE],
    scrape_configs: [...tasks.map(scrapeConfig), ...(withMasters ? [mastersJob()] : [])],
  };
}

/** Prometheus counts the copies that it finds, even if it drops them because they have no metrics. */
function scrapeConfig({ taskName, metricsPort }: MonitoredTask): object {
  const port = metricsPort ?? UNUSED_PORT;
  return {
    job_name: taskName,
    dns_sd_configs: [{ names: [`${taskName}.${TASK_DOMAIN}`], type: "A", port, refresh_interval: "5s" }],
    ...(metricsPort === undefined && { relabel_configs: [{ action: "drop" }] }),
  };
}
