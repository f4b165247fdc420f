import { MASTERS_JOB } from "../../contracts/monitoring-names";
import { type Alert, COMMAND, lookUp, WHO } from "./alert";
import { relabel } from "./promql";

/** A query that matches while an agent is away, and for 3 minutes afterwards, in which its tasks start again. Its value is when that began. */
export const AGENT_AWAY = "agents:away:since or last_over_time(agents:away:long[3m])";

/** A query that matches while no master leads, and for the minute in which the agents return to a new leader. */
export const NO_LEADER = "last_over_time(masters:leaderless[1m])";

const MASTER_UP = `mesos_up{job='${MASTERS_JOB}'}`;

const NODE_STATUS = "sudo /opt/cdktf-mesos/bin/node-status";

const VOLUMES = `${lookUp("volume:present{agent='%s'}")} | sortByLabel \`volume\``;

/** For an alert whose value is the number of masters. */
const ifSingle = (single: string, several: string) =>
  `{{ if eq $value 1.0 }}${single}{{ else }}${several}{{ end }}`;

/** Alerts about masters, agents and the network between them. */
export const MACHINE_ALERTS: readonly Alert[] = [
  {
    name: "AgentLost",
    isCritical: true,
    when: "agent:lost == 1",
    about: "agent",
    after: "90s",
    summary: `Agent ${WHO} does not answer`,
    affects:
      `Its tasks move to other agents, if these have capacity{{ range $i, $one := ${VOLUMES} }}` +
      "{{ if $i }},{{ else }}. Tasks with these volumes are down until it is back:{{ end }} {{ $one.Labels.volume }}{{ end }}",
    next: `${COMMAND} status`,
    hint: `Start the machine. If it does not come back on AWS, replace it with: ${COMMAND} replace`,
  },
  {
    // longer than the replacement or the reboot of an agent takes
    name: "AgentsMissing",
    when: "agents:missing",
    after: "20m",
    explained: { all: `agent:lost == 1 or ${NO_LEADER}` },
    summary: "The cluster has fewer agents than declared",
    affects: "Tasks with volumes on a missing agent are down, and others may lack capacity",
    next: `${COMMAND} status`,
    hint: "This is normal while an agent reboots or is replaced. If you have removed one, deploy the stack with the monitoring too.",
  },
  {
    name: "WeaveDisconnected",
    when: `weave_connected_peers < scalar(count(agent:present) + (count(${MASTER_UP}) or vector(0))) - 1`,
    about: "agent",
    after: "5m",
    explained: { all: `${AGENT_AWAY} or ${MASTER_UP} == 0` },
    summary: `Weave does not connect agent ${WHO} to all machines`,
    affects: "Its tasks may not reach those on other agents",
    next: `${COMMAND} ssh ${WHO} ${NODE_STATUS}`,
  },
  {
    // longer than the reboot of a single master takes
    name: "NoLeader",
    isCritical: true,
    when: "masters:leaderless",
    after: "150s",
    summary: ifSingle("The only master is down", "No master leads"),
    affects: "Tasks go on, but none is restarted if it ends, no job starts, and deploys fail",
    next: `${COMMAND} ssh master-1 ${NODE_STATUS}`,
    hint: ifSingle(
      `Start the machine. If it does not come back on AWS: ${COMMAND} replace master-1 --accept`,
      "More than half of the {{ $value }} masters must run.",
    ),
  },
  {
    // longer than the replacement of a master takes
    name: "MasterSilent",
    when: `${MASTER_UP} == 0`,
    about: "master",
    after: "15m",
    explained: { all: NO_LEADER },
    summary: `Master ${WHO} does not answer`,
    affects: "Nothing yet, but deploys may fail, and the cluster needs a majority of its masters",
    next: `${COMMAND} status`,
    hint: `Start the machine. If it does not come back on AWS, replace it with: ${COMMAND} replace`,
  },
  {
    name: "MastersNotMeasured",
    // Agents that never had these metrics belong to a plain Mesos.
    when: `up{job='${MASTERS_JOB}'} == 0 and on () max_over_time(up{job='${MASTERS_JOB}'}[1d]) == 1`,
    after: "5m",
    summary: "Prometheus gets no metrics of the masters from its agent",
    affects: "Nobody is told about a lost master or a failed job",
    next: `${COMMAND} status`,
    hint: "On the agent of the task monitoring, run: sudo systemctl status mesos-metrics",
  },
  {
    name: "DiskFillsUp",
    when: fillsUp("agent:disk:ratio"),
    about: "agent",
    after: "5m",
    summary: `The disk of agent ${WHO} is {{ $value | humanizePercentage }} full`,
    affects: "When it is full, its tasks cannot write, and new ones cannot start",
    next: `${COMMAND} ssh ${WHO} 'sudo du -xh -d 2 /var/lib | sort -h | tail'`,
  },
  {
    name: "MemoryRunsOut",
    about: "agent",
    after: "5m",
    // Tasks that grow reach their common limit before the machine is that full.
    when: "agent:memory:ratio > 0.95 or max by (agent) (mesos_tasks_memory_ratio) > 0.95",
    summary: `Agent ${WHO} uses {{ $value | humanizePercentage }} of its memory`,
    affects: "Linux may kill tasks there",
    next: `${COMMAND} status --usage`,
  },
];

/** An alert as clusters need it whose masters are agents too. Others keep their rules, because a change restarts Prometheus. */
export function countingMachinesOnce(alert: Alert): Alert {
  if (alert.name !== "WeaveDisconnected") return alert;
  const machines = `agent:present or on (agent) ${relabel(MASTER_UP, "master", "agent")}`;
  return { ...alert, when: `weave_connected_peers < scalar(count(${machines})) - 1` };
}

/** Condition that a file system is nearly full, or will be full within a day at the rate of the last 6 hours. */
export function fillsUp(ratio: string): string {
  const hasTrend = `last_over_time(${ratio}[1h] offset 3h)`;
  return `(${ratio} > 0.85 or ${ratio} > 0.6 and predict_linear(${ratio}[6h], 86400) > 1 and ${hasTrend})`;
}
