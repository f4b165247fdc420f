import { AGENT_TASK, MASTERS_JOB } from "../../contracts/monitoring-names";
import { type Alert, COMMAND, lookUp, WHO } from "./alert";
import { AGENT_AWAY, NO_LEADER } from "./machine-alerts";
import { relabel } from "./promql";
import { TOO_FEW } from "./task-series";

/** Seconds that a deploy may take to start a task, as with a large image. */
const START_SEC = 900;

const DEPENDENTS =
  `{{ with ${lookUp("task:affects{task='%s'}")} }}{{ . | first | label \`affects\` }}` +
  "{{ else }}No other task has a link to it{{ end }}";

const LOGS = `${COMMAND} logs ${WHO}`;

/** Reasons why a task lacks replicas that need no message of their own. */
const EXCUSES = [
  // It went missing with an agent. One that fails later has a problem of its own.
  `task:missing:since < scalar(${AGENT_AWAY}) + 300`,
  // A deploy has only just declared these replicas.
  `task:copies:declared unless max_over_time(task:copies:running[${START_SEC}s]) >= task:copies:declared ` +
    `unless last_over_time(task:copies:declared[1h] offset ${START_SEC}s) == task:copies:declared`,
  // A new version is being pulled.
  `time() - (mesos_task_deployed_seconds unless mesos_task_started_seconds) < ${START_SEC}`,
];

/** A query that matches each task that links to one that was down within a time. */
const lacksOther = (range: string) =>
  `task:needs and on (task) min_over_time(task:copies:running[${range}]) == 0`;

/** Alerts about tasks and their requests. */
export const TASK_ALERTS: readonly Alert[] = [
  {
    name: "CopiesMissing",
    isCritical: true,
    when: TOO_FEW,
    about: "task",
    after: "2m",
    explained: {
      all: NO_LEADER,
      each: `${relabel(EXCUSES.map((one) => `(${one})`).join(" or "), "task", "who")} or (${lacksOther("5m")})`,
    },
    summary: `${WHO} {{ if $value }}runs too few replicas{{ else }}is down{{ end }}`,
    affects: DEPENDENTS,
    next: LOGS,
    hint: `If somebody has stopped it: ${COMMAND} start ${WHO}`,
  },
  {
    // An update runs one replica too many, for minutes if there are many replicas.
    name: "TooManyCopies",
    when: "task:copies:running > task:copies:declared",
    about: "task",
    after: "20m",
    summary: `${WHO} runs more replicas than declared`,
    affects: "Two versions may serve side by side, as after an update that was interrupted",
    next: `${COMMAND} status`,
  },
  {
    name: "Restarts",
    when: "max by (task) (changes(copy:started:seconds[30m])) >= 4",
    about: "task",
    after: "3m",
    explained: {
      all: "last_over_time(agents:away:long[30m])",
      each: `max_over_time(ALERTS{alertname='CopiesMissing',alertstate='firing'}[30m]) or (${lacksOther("30m")})`,
    },
    summary: `${WHO} has restarted {{ $value }} times in 30 minutes`,
    affects: DEPENDENTS,
    next: `${LOGS} --since 30m`,
    hint: `To see whether it lacks memory: ${COMMAND} status --usage`,
  },
  {
    name: "RequestsFail",
    isCritical: true,
    about: "task",
    after: "3m",
    when: "task:failures:rate / task:requests:rate > 0.05",
    explained: { all: `task:missing:since or ${AGENT_AWAY} or masters:leaderless` },
    summary: `${WHO} fails {{ $value | humanizePercentage }} of its requests`,
    affects: DEPENDENTS,
    next: LOGS,
    hint: `To check the services that it needs: ${COMMAND} health`,
  },
  {
    name: "NoAnswer",
    when: `up{job!='${MASTERS_JOB}'} == 0`,
    about: "job",
    after: "5m",
    // Without a leader, DNS keeps listing replicas that have ended.
    explained: {
      all: "masters:leaderless or agent:lost == 1",
      each: `label_replace(${AGENT_AWAY}, 'who', '${AGENT_TASK}', '', '')`,
    },
    summary: `A replica of ${WHO} does not answer Prometheus`,
    affects: "Its metrics are missing, and it may not answer others either",
    next: `${COMMAND} status`,
  },
  {
    name: "RouterDown",
    isCritical: true,
    when: "mesos_router_up == 0",
    about: "agent",
    after: "3m",
    // A router whose agent has rebooted waits for a master.
    explained: { all: NO_LEADER },
    summary: `The router of agent ${WHO} is down`,
    affects: "Requests to this agent fail, unless a load balancer sends them to others",
    next: `${COMMAND} ssh ${WHO} 'sudo journalctl -n 20 -u mesos-router -u mesos-router-follow'`,
  },
];
