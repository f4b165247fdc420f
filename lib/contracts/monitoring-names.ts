/** Task that runs Prometheus and serves the page. Only this one has the whole history. */
export const PAGE_TASK = "monitoring";

/** Task with further replicas of Prometheus, which raise the same alerts when the agent of the first one is lost. */
export const STANDBY_TASK = "monitoring-standby";

/** Task that runs Alertmanager, which sends the messages. */
export const ALERTS_TASK = "monitoring-alerts";

/** Task that measures the agents. */
export const AGENT_TASK = "agent-metrics";

/** Job of Prometheus that measures the masters. */
export const MASTERS_JOB = "masters";

/** Alert that always fires. */
export const HEARTBEAT = "Heartbeat";

/** Path of the page. */
export const PAGE_PATH = "/consoles/services.html";

/** Ports of the three programs. */
export const [PROMETHEUS_PORT, ALERTMANAGER_PORT, NODE_EXPORTER_PORT] = [9090, 9093, 9100];

/** Name of the volume with the data of Prometheus. */
export const HISTORY_VOLUME = "monitoring-history";
