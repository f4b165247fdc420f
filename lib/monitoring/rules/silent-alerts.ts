import { CERTIFICATE_DAYS } from "../../contracts/router";
import { ALERTS_TASK, HEARTBEAT } from "../../contracts/monitoring-names";
import { type Alert, COMMAND, WHO } from "./alert";
import { fillsUp, NO_LEADER } from "./machine-alerts";
import { relabel } from "./promql";

/** Messages that Alertmanager has given up, by channel. Before version 0.27, it only knows their kind. */
const FAILED_MESSAGES = `sum by (channel) (${relabel(
  relabel("increase(alertmanager_notifications_failed_total[15m])", "integration", "channel"),
  "receiver_name",
  "channel",
)}) > 0`;

/** Alerts for failures that would go unnoticed until it is too late. */
export const SILENT_ALERTS: readonly Alert[] = [
  {
    name: "VolumeFillsUp",
    when: fillsUp("volume:used:ratio"),
    about: "volume",
    after: "5m",
    // A folder is as full as the disk of its agent, which has an alert of its own.
    explained: {
      each: relabel(
        "abs(volume:used:ratio - on (agent) group_left () agent:disk:ratio) < 0.005",
        "volume",
        "who",
      ),
    },
    summary: `The volume ${WHO} is {{ $value | humanizePercentage }} full`,
    affects: "When it is full, its task cannot write",
    next: `${COMMAND} status`,
    hint: "Delete data, or deploy a larger sizeGiB.",
  },
  {
    // On a new machine, a folder is missing until its data has been copied there.
    name: "VolumeMissing",
    isCritical: true,
    when: "volume:present == 0",
    about: "volume",
    after: "15m",
    summary: `The volume ${WHO} has lost its disk or its data`,
    affects: "Its task cannot start",
    next: `${COMMAND} status`,
  },
  {
    name: "BackupFailed",
    when: "volume:backup:failed == 1",
    about: "volume",
    after: "30m",
    // A scheduled backup is a job, and is reported as one.
    explained: { all: "job:failed{name=~'backup-.+'} == 1 or job:running{name=~'backup-.+'} == 1" },
    summary: `The last backup of the volume ${WHO} has failed`,
    affects: "A restore would lose all changes since the backup before it",
    next: `${COMMAND} backup ${WHO}`,
  },
  {
    name: "JobFailed",
    when: "job:failed == 1",
    about: "name",
    after: "1m",
    summary: `The job ${WHO} has failed`,
    affects: "Its work stays undone until a run succeeds",
    next: `${COMMAND} logs ${WHO}`,
    hint: `To run it again: ${COMMAND} run ${WHO}`,
  },
  {
    // If the unit for jobs does not run, it cannot report that one is late.
    name: "JobLate",
    when: "job:late == 1 or time() - job:due:seconds > 300",
    about: "name",
    after: "5m",
    explained: { all: `${NO_LEADER} or agent:lost == 1` },
    summary: `The job ${WHO} is due, but has not started`,
    affects: "Its work stays undone until it runs",
    next: `${COMMAND} status --jobs`,
  },
  {
    name: "CertificateExpires",
    about: "route",
    after: "5m",
    when: `(route:certificate:end > 0) - time() < ${CERTIFICATE_DAYS} * 86400`,
    summary:
      `The certificate of ${WHO} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration | reReplaceAll \` .*\` \`\` }}` +
      "{{ else }}has expired{{ end }}",
    affects: "Browsers refuse a site whose certificate has expired",
    next: `${COMMAND} status`,
    hint: "If it is a certificate of your own, deploy a new one.",
  },
  {
    name: "CertificateMissing",
    when: "route:certificate:end == 0",
    about: "route",
    after: "1h",
    summary: `${WHO} has no certificate`,
    affects: "Browsers refuse HTTPS to it",
    next: `${COMMAND} status`,
  },
  {
    name: "MessagesFail",
    when: FAILED_MESSAGES,
    about: "channel",
    after: "1m",
    summary: `Messages to ${WHO} fail`,
    affects: "Alerts may not reach you",
    next: `${COMMAND} logs ${ALERTS_TASK}`,
    hint: `Then try again: ${COMMAND} alerts --test`,
  },
];

/** Rule for the alert that always fires, unless messages to people fail. A service outside reports when it stops arriving. */
export const HEARTBEAT_RULE = {
  alert: HEARTBEAT,
  expr: "vector(1) unless on () ALERTS{alertname='MessagesFail',alertstate='firing',who!='heartbeat'}",
  labels: { severity: "none" },
  annotations: { summary: "The monitoring works" },
};
