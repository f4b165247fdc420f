import { readdirSync } from "node:fs";
import { machineText } from "../machine/machine-text";
import { TaskRegistry } from "../deployment/task-registry";
import type { MesosTaskProps } from "../task/properties/mesos-task-props";
import { METRICS_PORT } from "../contracts/ports";
import { TASK_DOMAIN } from "../contracts/task-domain";
import { HealthCheck } from "../task/properties/health-check";
import { ClusterAccess } from "../task/properties/protection-options";
import { PortProtocol } from "../task/properties/published-port";
import type { TaskLink } from "../task/properties/task-link";
import type { AlertOptions } from "./alert-options";
import { alertmanagerConfig, channelSecrets, NTFY_QUERY } from "./alertmanager-config";
import { DEFAULT_HISTORY_GIB } from "./history";
import type { NamedTask, MonitoringProps } from "./monitoring-props";
import {
  AGENT_TASK,
  ALERTMANAGER_PORT,
  ALERTS_TASK,
  NODE_EXPORTER_PORT,
  PAGE_PATH,
  PAGE_TASK,
  PROMETHEUS_PORT,
  STANDBY_TASK,
} from "../contracts/monitoring-names";
import { scriptPath } from "../machine/programs";
import { prometheusConfig } from "./scrape-config";
import { rules } from "./rules/rules";
import type { WatchedTask } from "./watched-tasks";

/** Lines that are comments in sh, CSS or JavaScript. Selectors of CSS for ids have no blank after their `#`. */
const COMMENT = /^(?:#(?:[ !]|$)|\/\/|\/\*\*?(?: |$)|\*\/|\* (?!\{)|\*$)/;

/** A task of the monitoring, apart from its cluster. */
export type OwnTask = Omit<MesosTaskProps, "cluster">;

/**
 * Images for a single processor architecture, because Mesos supports no others. Alertmanager before 0.28 shows the URLs of some channels
 * to every task.
 *
 * @see https://github.com/prometheus/prometheus/blob/v2.42.0/Makefile.common
 */
const PROMETHEUS = "prom/prometheus-linux-amd64:v2.42.0";
const NODE_EXPORTER = "prom/node-exporter-linux-amd64:v1.5.0";
const ALERTMANAGER = "prom/alertmanager-linux-amd64:v0.28.1";

/**
 * They run as root, to write their settings into its folders. Only the `/prometheus` of the first Prometheus needs a volume. The standby
 * replicas have just a day of history there, and Alertmanager does not use its `/alertmanager`.
 */
export const OWN_CONTAINER = { user: "root", keepImageVolumes: false };

/** The default reservation of Prometheus, and its least limit. */
const PROMETHEUS_MIB = 512;

/** Port at which the replicas of Alertmanager talk to each other. */
const GOSSIP_PORT = 9094;

/** Commands ask each replica of such a task, and find them by its name. */
const SPREAD = { spread: true, fixedAddress: false };

/** The tasks of the monitoring, which it watches like the others. */
export function watchedOwnTasks({ cluster, alerts }: MonitoringProps): NamedTask[] {
  const registry = TaskRegistry.of(cluster);
  // A plain Mesos cannot keep replicas on different agents.
  const agentCount = registry.isPlainMesos ? undefined : registry.agentCount;
  const copies = Math.min(agentCount ?? 1, 2);
  return [
    { taskName: PAGE_TASK, copies: 1 },
    ...(agentCount === undefined
      ? []
      : [{ taskName: AGENT_TASK, copies: agentCount, metricsPort: NODE_EXPORTER_PORT }]),
    ...(alerts === undefined ? [] : [{ taskName: ALERTS_TASK, copies, metricsPort: ALERTMANAGER_PORT }]),
    // Nothing keeps a task away from a certain agent, so only two replicas make sure that one is not beside the first Prometheus.
    ...(alerts === undefined || copies === 1 ? [] : [{ taskName: STANDBY_TASK, copies }]),
  ];
}

/** The connections that a task of the monitoring opens. Prometheus sends its alerts to the port at which it measures Alertmanager. */
export function ownLinks(taskName: string, watched: readonly NamedTask[]): TaskLink[] {
  if (taskName === AGENT_TASK) return [];
  if (taskName === ALERTS_TASK)
    return [PortProtocol.TCP, PortProtocol.UDP].map((protocol) => ({
      taskName,
      port: GOSSIP_PORT,
      protocol,
    }));
  return watched.flatMap(({ metricsPort: port, ...one }) =>
    port === undefined ? [] : { taskName: one.taskName, port },
  );
}

/** Prometheus with the page, without its volume and its route. */
export function prometheusTask(props: MonitoringProps, tasks: readonly WatchedTask[]): OwnTask {
  const { cluster, alerts, route, charts = [], historyGiB = DEFAULT_HISTORY_GIB } = props;
  const { memoryMiB = PROMETHEUS_MIB } = props;
  const labels = {
    cluster: cluster.clusterName,
    ...(route && { page: `https://${route.host}${PAGE_PATH}` }),
  };
  return {
    taskName: PAGE_TASK,
    image: PROMETHEUS,
    shellCommand: startPrometheus({
      "rules.yml": JSON.stringify(rules(tasks, TaskRegistry.of(cluster).mastersRunTasks)),
      ...pageFiles(),
    }),
    environment: {
      CONFIG: JSON.stringify(prometheusConfig(tasks, alerts && labels)),
      SETTINGS: JSON.stringify({ cluster: cluster.clusterName, charts }),
      METRICS_PORT: `${METRICS_PORT}`,
      KEEP_TIME: "31d",
      // While it merges its files, it needs disk space for both the old and the new ones.
      KEEP_SIZE: `${historyGiB * 768}MB`,
    },
    memoryMiB,
    ...(memoryMiB < PROMETHEUS_MIB && { memoryLimitMiB: PROMETHEUS_MIB }),
    ports: [PROMETHEUS_PORT],
    clusterAccess: [ClusterAccess.METRICS],
    // After a crash, it reads its log before it is ready.
    healthCheck: HealthCheck.http(PROMETHEUS_PORT, "/-/ready", { graceSec: 300 }),
  };
}

/**
 * The script that starts Prometheus, with our own large files in it. In variables they would count twice: see `fitSize`.
 *
 * @param files their texts by their paths
 */
function startPrometheus(files: Readonly<Record<string, string>>): string {
  const written = Object.entries(files).map(
    ([path, text]) => `cat >${path} <<'END_OF_FILE'\n${text}\nEND_OF_FILE`,
  );
  return ["write_files() {", ...written, "}", shippedText("start/prometheus")].join("\n");
}

/** Further replicas of a Prometheus, with just enough history for the alerts. */
export function standbyTask(prometheus: OwnTask, replicas: number): OwnTask {
  const environment = { ...prometheus.environment, KEEP_TIME: "1d", KEEP_SIZE: "1GB" };
  return { ...prometheus, taskName: STANDBY_TASK, environment, cpus: 0.1, replicas, ...SPREAD };
}

/** The node exporter, on each agent. */
export function exporterTask(replicas: number): OwnTask {
  return {
    taskName: AGENT_TASK,
    image: NODE_EXPORTER,
    cpus: 0.05,
    memoryMiB: 64,
    replicas,
    ...SPREAD,
    shellCommand: shippedText("start/node-exporter"),
    environment: { METRICS_PORT: `${METRICS_PORT}` },
    ports: [NODE_EXPORTER_PORT],
    clusterAccess: [ClusterAccess.METRICS],
    healthCheck: HealthCheck.http(NODE_EXPORTER_PORT, "/"),
  };
}

/** Alertmanager. An update starts a new replica first, which learns from the others what was sent and what is silenced. */
export function alertsTask(options: AlertOptions, replicas: number): OwnTask {
  const secrets = channelSecrets(options);
  return {
    taskName: ALERTS_TASK,
    image: ALERTMANAGER,
    cpus: 0.05,
    memoryMiB: 128,
    replicas,
    spread: replicas > 1,
    fixedAddress: false,
    shellCommand: shippedText("start/alertmanager"),
    environment: {
      CONFIG: JSON.stringify(alertmanagerConfig(options)),
      MESSAGES: machineText(scriptPath("monitoring/messages.tmpl")),
      SECRETS: secrets.map(([channel]) => channel).join(" "),
      PEERS: `${ALERTS_TASK}.${TASK_DOMAIN}:${GOSSIP_PORT}`,
      NTFY_QUERY,
    },
    secrets: Object.fromEntries(secrets.map(([channel, secret]) => [`SECRET_${channel}`, secret])),
    ports: [ALERTMANAGER_PORT],
    links: options.links,
    clusterAccess: options.clusterAccess,
    healthCheck: HealthCheck.http(ALERTMANAGER_PORT, "/-/ready"),
  };
}

/** A script or a file of the page, without comments and indentation: it travels in the definition of a task, whose size is limited. */
function shippedText(file: string): string {
  const lines = machineText(scriptPath(`monitoring/${file}`)).split("\n");
  return lines
    .map((line) => line.trim())
    .filter((line) => line !== "" && !COMMENT.test(line))
    .join("\n");
}

/** The files of the page by their paths, sorted. Its scripts query Prometheus, which serves them. Any change restarts Prometheus. */
function pageFiles(): Record<string, string> {
  const names = readdirSync(scriptPath("monitoring/page")).filter((name) =>
    /^\w+\.(?:html|css|mjs)$/.test(name),
  );
  return Object.fromEntries(names.sort().map((name) => [`page/${name}`, shippedText(`page/${name}`)]));
}
