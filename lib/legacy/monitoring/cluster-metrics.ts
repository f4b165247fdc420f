// Needed by release 5f41f44, whose programs may import it.
import { METRICS_PORT } from "../../contracts/ports";
import { alert } from "./alert";
import type { MonitoringChart } from "../../monitoring/monitoring-chart";

/** Job of Prometheus that measures the masters. */
export const MASTERS_JOB = "masters";

/** File with the address at which Prometheus finds the metrics of the masters: that of its own agent. */
const MASTERS_FILE = "masters.json";

/** The agent is the DNS server of its tasks. */
const NAMESERVER = "s/^nameserver \\(.*\\)";

/** Shell command that tells Prometheus where its agent is. */
export const FIND_MASTERS = `sed -n '${NAMESERVER}/[{"targets":["\\1:${METRICS_PORT}"]}]/p' /etc/resolv.conf >${MASTERS_FILE}`;

/**
 * Shell command that starts to collect the metrics of Mesos and Weave on the agent, for the node exporter. If the agent tells
 * none, there are none.
 *
 * @param directory from which the node exporter reads metrics
 */
export function collectAgentMetrics(directory: string): string {
  const [file, part] = [`${directory}/mesos.prom`, `${directory}/mesos.part`];
  const ask = `wget -q -T 5 -O ${part} "http://$agent:${METRICS_PORT}/agent" && mv ${part} ${file} || rm -f ${file}`;
  return `agent=$(sed -n '${NAMESERVER}/\\1/p' /etc/resolv.conf) && { while :; do ${ask}; sleep 10; done & }`;
}

/** Job of Prometheus for all masters. Their metrics need a password, which its agent has. */
export function mastersJob(): object {
  return {
    job_name: MASTERS_JOB,
    metrics_path: "/masters",
    file_sd_configs: [{ files: [MASTERS_FILE] }],
  };
}

/** A cluster whose masters, Mesos and Weave are measured. */
export interface MeasuredCluster {
  readonly masterCount: number;
  /** Number of agents, if it is known. */
  readonly agentCount?: number;
}

/** Names of the alerts about masters, Mesos and Weave, with what each reports. */
export const CLUSTER_ALERT_TITLES = {
  MasterSilent: "does not answer",
  NoLeader: "none of them leads",
  MastersNotMeasured: "not measured, because their agent has no metrics of them",
  AgentSilent: "its Mesos does not answer",
  AgentsMissing: "fewer are registered than declared",
  WeaveDisconnected: "Weave does not connect it to all machines",
};

/** Alerts about masters, Mesos and Weave. */
export function clusterAlerts(cluster: MeasuredCluster): object[] {
  const { agentCount } = cluster;
  const about = (expr: string, label: string) =>
    `label_replace(${expr}, "task", "${label} $1", "${label}", "(.+)")`;
  const all = (expr: string, task: string) => `label_replace(${expr}, "task", "${task}", "", "")`;
  const titled = (name: keyof typeof CLUSTER_ALERT_TITLES, expr: string) =>
    alert(name, CLUSTER_ALERT_TITLES[name], expr, "30s");
  return [
    titled("MasterSilent", about('mesos_up{master!=""} == 0', "master")),
    titled("NoLeader", all("sum(mesos_master_elected) == 0", "masters")),
    titled("MastersNotMeasured", all(`max(up{job="${MASTERS_JOB}"}) == 0`, "masters")),
    titled("AgentSilent", about('mesos_up{agent!=""} == 0', "agent")),
    ...(agentCount === undefined
      ? []
      : [titled("AgentsMissing", all(`max(mesos_master_slaves_active) < ${agentCount}`, "agents"))]),
    titled("WeaveDisconnected", about(`weave_connected_peers < ${otherMachines(cluster)}`, "agent")),
  ];
}

/**
 * Number of machines to which Weave should connect each one. Weave forgets those that it cannot reach, so there are at least as many
 * as declared; groups that AWS scales have more.
 */
function otherMachines({ masterCount, agentCount = 0 }: MeasuredCluster): string {
  return `scalar(clamp_min(max(weave_peers) or vector(0), ${masterCount + agentCount})) - 1`;
}

/** Charts of the whole cluster. */
export const CLUSTER_CHARTS: readonly MonitoringChart[] = [
  { title: "Tasks that run on the cluster", query: ofLeader("tasks_running") },
  {
    title: "Percent of the agents' CPUs and memory that tasks have reserved",
    query: [reserved("cpus", "CPUs"), reserved("mem", "memory")].join(" or "),
  },
];

function reserved(resource: string, name: string): string {
  return `label_replace(100 * ${ofLeader(`${resource}_percent`)}, "of", "${name}", "", "")`;
}

/** A metric of the leading master. The others know no agents, and neither does a new leader at first. */
function ofLeader(metric: string): string {
  return `max(mesos_master_${metric} and on (master) mesos_master_slaves_active > 0)`;
}

/**
 * Queries of the tables of masters and agents, by the name of the column.
 *
 * @see https://mesos.apache.org/documentation/latest/monitoring/
 */
export function clusterQueries(cluster: MeasuredCluster) {
  return {
    masterUp: 'mesos_up{master!=""}',
    leads: "mesos_master_elected",
    masterLoad: 'mesos_system_load_1min{master!=""}',
    uptime: "mesos_master_uptime_secs",
    agentUp: 'mesos_up{agent!=""}',
    registered: "mesos_slave_registered",
    tasks: "mesos_slave_tasks_running",
    cpus: "mesos_slave_cpus_percent",
    memory: "mesos_slave_mem_percent",
    connected: "weave_connected_peers",
    others: `0 * weave_connected_peers + ${otherMachines(cluster)}`,
  };
}
