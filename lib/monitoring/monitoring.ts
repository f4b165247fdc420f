import { Construct } from "constructs";
import { HealthCheck } from "../mesos/task-properties/health-check";
import type { IMesosCluster } from "../mesos/mesos-cluster";
import { MesosTask } from "../mesos/mesos-task";
import { validateRegistry } from "../private/docker-registry";
import { alertRules } from "./alert-rules";
import { collectAgentMetrics, FIND_MASTERS } from "./cluster-metrics";
import type { MonitoredTask } from "./monitored-task";
import type { MonitoringChart } from "./monitoring-chart";
import { monitoringPage } from "./page";
import { prometheusConfig, RULES_FILE } from "./prometheus-config";
import { validateCharts } from "./validate-charts";
import { validateTasks } from "./validate-tasks";

/**
 * Images for a single processor architecture, because Mesos supports no others.
 *
 * @see https://github.com/prometheus/prometheus/blob/v2.42.0/Makefile.common
 */
const PROMETHEUS = "prom/prometheus-linux-amd64:v2.42.0";
const NODE_EXPORTER = "prom/node-exporter-linux-amd64:v1.5.0";

const PROMETHEUS_PORT = 9090;
const NODE_EXPORTER_PORT = 9100;

/** Name of the task that runs Prometheus. The command `cdktf-mesos` finds it by this name. */
const PAGE_TASK = "monitoring";

/** Name of the task that measures the agents. */
const AGENT_TASK = "agent-metrics";

/** Properties for `Monitoring`. */
export interface MonitoringProps {
  /** The cluster with the tasks, which also runs Prometheus. */
  readonly cluster: IMesosCluster;
  /** The tasks to watch. */
  readonly tasks: MonitoredTask[];
  /**
   * Charts at the top of the page.
   *
   * @default - none
   */
  readonly charts?: MonitoringChart[];
  /**
   * Whether the page also shows the masters, and Mesos and Weave on all agents.
   *
   * The agents must be those of a `MesosCluster` or `HostCluster`. To show agents made before version 0.2, renew them. On a
   * live cluster, a change restarts Prometheus.
   *
   * @default false
   */
  readonly clusterMetrics?: boolean;
  /**
   * Registry for the images, with a path if they are below one: `registry.example:5000/mirror`. The repositories must have
   * their full names there: `prom/prometheus-linux-amd64`, `prom/node-exporter-linux-amd64`.
   *
   * @default - Docker Hub
   */
  readonly registry?: string;
  /**
   * Seconds that each of its own tasks may take to start, including the pull of the image.
   *
   * @default 600
   */
  readonly startTimeoutSec?: number;
}

/**
 * Prometheus as a task of the cluster, with a page that shows all tasks and agents, and alerts for tasks that do not run as
 * declared. `npx cdktf-mesos open --monitoring` opens the page. It is closed to other networks.
 *
 * Each agent also runs a small task that measures it, if the number of agents is known.
 */
export class Monitoring extends Construct {
  constructor(scope: Construct, id: string, props: MonitoringProps) {
    super(scope, id);
    validateRegistry(this, props.registry);
    validateCharts(this, props.charts ?? []);
    const { agentCount } = props.cluster;
    const tasks: MonitoredTask[] = [...props.tasks, { taskName: PAGE_TASK, metricsPort: PROMETHEUS_PORT }];
    if (agentCount !== undefined) {
      tasks.push({ taskName: AGENT_TASK, copies: agentCount, metricsPort: NODE_EXPORTER_PORT });
    }
    validateTasks(this, tasks);
    this.runPrometheus(props, tasks);
    if (agentCount !== undefined) this.measureAgents(props, agentCount);
  }

  private runPrometheus(props: MonitoringProps, tasks: readonly MonitoredTask[]): void {
    const { masters, agentCount } = props.cluster;
    const measured = props.clusterMetrics === true ? { masterCount: masters.length, agentCount } : undefined;
    // It writes its settings into folders of root.
    props.cluster._launcher.amendments.setUser(PAGE_TASK, "root");
    new MesosTask(this, "Prometheus", {
      cluster: props.cluster,
      taskName: PAGE_TASK,
      image: imageFrom(props.registry, PROMETHEUS),
      shellCommand: startPrometheus(measured !== undefined),
      environment: {
        CONFIG: JSON.stringify(prometheusConfig(tasks, measured !== undefined)),
        RULES: JSON.stringify(alertRules(tasks, measured)),
        PAGE: monitoringPage(props.charts ?? [], measured),
      },
      memoryMiB: 512,
      ports: [PROMETHEUS_PORT],
      healthCheck: HealthCheck.http(PROMETHEUS_PORT, "/-/ready"),
      startTimeoutSec: props.startTimeoutSec,
    });
  }

  private measureAgents(props: MonitoringProps, agentCount: number): void {
    props.cluster._launcher.amendments.setUser(AGENT_TASK, "root");
    new MesosTask(this, "AgentMetrics", {
      cluster: props.cluster,
      taskName: AGENT_TASK,
      image: imageFrom(props.registry, NODE_EXPORTER),
      shellCommand: startNodeExporter(props.clusterMetrics),
      cpus: 0.05,
      memoryMiB: 64,
      ports: [NODE_EXPORTER_PORT],
      replicas: agentCount,
      spread: true,
      healthCheck: HealthCheck.http(NODE_EXPORTER_PORT, "/"),
      startTimeoutSec: props.startTimeoutSec,
    });
  }
}

function imageFrom(registry: string | undefined, image: string): string {
  return registry === undefined ? image : `${registry}/${image}`;
}

function startPrometheus(withMasters: boolean): string {
  return [
    "mkdir -p /etc/prometheus/consoles && cd /etc/prometheus",
    'printf %s "$CONFIG" >prometheus.yml',
    `printf %s "$RULES" >${RULES_FILE}`,
    'printf %s "$PAGE" >consoles/services.html',
    ...(withMasters ? [FIND_MASTERS] : []),
    "exec prometheus --config.file=prometheus.yml --web.console.templates=consoles --storage.tsdb.path=/prometheus " +
      "--storage.tsdb.retention.time=7d --storage.tsdb.retention.size=2GB",
  ].join(" && ");
}

/** The agent is the DNS server of its tasks, so its address is in `/etc/resolv.conf`. */
function startNodeExporter(withMesos = false): string {
  return [
    "mkdir -p /tmp/metrics",
    "sed -n 's/^nameserver \\(.*\\)/agent_address{address=\"\\1\"} 1/p' /etc/resolv.conf >/tmp/metrics/agent.prom",
    ...(withMesos ? [collectAgentMetrics("/tmp/metrics")] : []),
    "exec node_exporter --collector.textfile.directory=/tmp/metrics",
  ].join(" && ");
}
