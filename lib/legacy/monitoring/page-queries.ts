// Needed by release 5f41f44, whose programs may import it.

/** Requests that customers or other services made. Health checks and Prometheus make the others. */
const REAL = 'route!~"/?(health|metrics)"';

/**
 * Queries of the page's tables, by the name of the column. Services of Sock Shop measure their requests under the name
 * `request_duration_seconds`.
 *
 * @see https://github.com/microservices-demo/catalogue/blob/0.3.5/cmd/cataloguesvc/main.go
 */
export const TABLE_QUERIES = {
  declared: "task:copies:declared",
  running: "task:copies:running",
  alerts: 'ALERTS{alertstate="firing"}',
  requests: `sum by (job) (rate(request_duration_seconds_count{${REAL}}[1m]))`,
  failed: `sum by (job) (rate(request_duration_seconds_count{${REAL}, status_code=~"5.."}[1m]))`,
  slowest: `histogram_quantile(0.95, sum by (job, le) (rate(request_duration_seconds_bucket{${REAL}}[1m])))`,
  address: "agent_address",
  cpu: '1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[1m]))',
  memory: "1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes",
  // the disk of the agent is mounted in its tasks, at several places
  disk: 'max by (instance) (1 - node_filesystem_avail_bytes{fstype=~"ext4|xfs|btrfs"} / node_filesystem_size_bytes)',
  load: "node_load1",
};

/** Stands for the name of a task in the queries of `TASK_CHARTS`. */
export const TASK_PLACEHOLDER = "TASK";

/** Charts of a single task. */
export const TASK_CHARTS = [
  { title: "Running copies", query: 'task:copies:running{task="TASK"}' },
  {
    title: "Requests per second",
    query: `sum by (method, route) (rate(request_duration_seconds_count{job="TASK", ${REAL}}[1m]))`,
  },
  {
    title: "Failed requests per second",
    query: `sum by (method, route) (rate(request_duration_seconds_count{job="TASK", ${REAL}, status_code=~"5.."}[1m]))`,
  },
  {
    title: "Seconds within which 95% of requests are answered",
    query: `histogram_quantile(0.95, sum by (le) (rate(request_duration_seconds_bucket{job="TASK", ${REAL}}[1m])))`,
  },
];
