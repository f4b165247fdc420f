import { AGENT_TASK, MASTERS_JOB } from "../../contracts/monitoring-names";
import { lastKnown, type Recording, relabel, since } from "./promql";

const DECLARED = `task:copies:declared{task='${AGENT_TASK}'}`;

/** Condition that an agent is lost, or has left the cluster. */
const AWAY = "agent:lost == 1 or agents:missing";

/** Series about masters and agents. Later ones use earlier ones. */
export const MACHINE_SERIES: readonly Recording[] = [
  {
    record: "agent:exporter",
    expr: `max by (instance, agent) (${relabel("agent_address", "address", "agent")})`,
  },
  { record: "agent:present", expr: "max by (agent) (agent:exporter) unless on (agent) mesos_up == 0" },
  { record: "agents:short", expr: `(count(agent:present) or vector(0)) < on () ${DECLARED}` },
  // If the leader has all agents, only their exporters are missing.
  {
    record: "agents:missing",
    expr: `agents:short unless on () max(mesos_master_slaves_active) >= on () ${DECLARED}`,
  },
  lostAgents(),
  since("agents:away:since", AWAY),
  // Agents also seem to be away until a new Prometheus has found them.
  { record: "agents:away:long", expr: "agents:away:since < time() - 60" },
  {
    record: "agent:up",
    expr: `agent:present or 0 * (agent:lost == 1) or 0 * (agent:up and on () agents:short)`,
  },
  {
    record: "masters:leaderless",
    // A scrape that fails must not start the wait for the alert again.
    expr:
      `count(mesos_up{job='${MASTERS_JOB}'}) unless on () mesos_master_elected == 1 ` +
      `or masters:leaderless and on () up{job='${MASTERS_JOB}'} == 0`,
  },
  { record: "agent:cpu:ratio", expr: byAgent(`1 - ${cpuTime("{mode='idle'}")} / ${cpuTime("")}`) },
  {
    record: "agent:memory:ratio",
    expr: byAgent("1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes"),
  },
  lastKnown("agent:disk:ratio", byAgent(diskRatio())),
  { record: "agent:booted:seconds", expr: byAgent("node_boot_time_seconds") },
  reserved("cpus", 0.1),
  reserved("mem", 32),
];

/**
 * 1 for an agent that has stopped answering without leaving the cluster, until it is back or replaced.
 *
 * DNS lists the tasks of such an agent for 75 seconds more, so four scrapes or more fail. An agent that is drained or leaves is
 * out of DNS before that. The series ends with a 0, so that its last value is still right after a restart of Prometheus.
 */
function lostAgents(): Recording {
  const failing = (up: string) =>
    `(${up} == 0 and count_over_time(${up}[1m]) - sum_over_time(${up}[1m]) >= 4)`;
  const unreachable = `last_over_time(agent:exporter[3m]) and on (instance) ${failing(`up{job='${AGENT_TASK}'}`)}`;
  const withoutMesos = `1 + ${failing("mesos_up{agent!=''}")}`;
  const before = "(last_over_time(agent:lost[10m]) == 1)";
  return {
    record: "agent:lost",
    expr:
      `(max by (agent) ((${unreachable}) or ${withoutMesos}) or (${before} and on () agents:short)) ` +
      `unless agent:present or 0 * ${before}`,
  };
}

/** As a part of all modes, the idle time is also right in the first minute of an exporter. */
function cpuTime(labels: string): string {
  return `sum by (instance) (rate(node_cpu_seconds_total${labels}[1m]))`;
}

/** As `df` counts. The agent's disk is mounted in its tasks, at several places. */
function diskRatio(): string {
  const used = "(node_filesystem_size_bytes{fstype=~'ext4|xfs|btrfs'} - node_filesystem_free_bytes)";
  return `${used} / (${used} + node_filesystem_avail_bytes)`;
}

function byAgent(query: string): string {
  return `max by (agent) ((${query}) * on (instance) group_left (agent) agent:exporter)`;
}

/**
 * Part of a resource that tasks have reserved. An agent also counts its executors, which the master does not take from its offers.
 *
 * @param executor amount that the agent adds for each executor
 */
function reserved(resource: string, executor: number): Recording {
  const executors = "(mesos_slave_executors_running + mesos_slave_executors_registering)";
  const tasks = `mesos_slave_${resource}_used - ${executor} * ${executors}`;
  return {
    record: `agent:${resource}_reserved:ratio`,
    expr: `clamp(max by (agent) ((${tasks}) / mesos_slave_${resource}_total), 0, 1)`,
  };
}
