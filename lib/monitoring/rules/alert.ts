import { relabel } from "./promql";

/** Stands for the task, machine, volume, route or job in the texts of an alert. */
export const WHO = "{{ $labels.who }}";

/** Beginning of the commands that alerts recommend. */
export const COMMAND = "npx cdktf-mesos";

/** A problem that triggers a message. */
export interface Alert {
  readonly name: string;
  /** Whether users of the application notice it, or soon will. */
  readonly isCritical?: boolean;
  /** Query with a result for each thing that has the problem. */
  readonly when: string;
  /** Label of these results that names the thing. Without one, the alert is about the whole cluster. */
  readonly about?: string;
  /** Time for which the problem must last before a message is sent. */
  readonly after: string;
  /** Queries with results while another problem, or a deploy, explains this one: for all things, or for each by its label `who`. */
  readonly explained?: { readonly all?: string; readonly each?: string };
  /** Templates of Prometheus: what is wrong, and what that affects. */
  readonly summary: string;
  readonly affects: string;
  /** Command to run first. */
  readonly next: string;
  /** Advice for afterwards. */
  readonly hint?: string;
}

/** An alert keeps firing for this long after its problem has ended, so that a problem that comes and goes is one incident. */
const SETTLING = "2m";

/**
 * The rule of Prometheus for an alert. Its only labels are `who` and `severity`, so all replicas of Prometheus raise the same alert.
 *
 * @see https://prometheus.io/docs/prometheus/2.42/configuration/alerting_rules/
 */
export function alertRule(alert: Alert): object {
  const { name, summary, affects, next, hint } = alert;
  const began = lookUp(`ALERTS_FOR_STATE{alertname='${name}',who='%s'}`);
  return {
    alert: name,
    expr: condition(alert),
    for: alert.after,
    keep_firing_for: SETTLING,
    labels: { severity: alert.isCritical === true ? "critical" : "warning" },
    annotations: {
      summary,
      affects,
      next,
      hint,
      // Alertmanager only knows when the alert began to fire.
      since: `{{ with ${began} }}{{ (. | first | value | toTime).Format \`Jan 2 15:04 UTC\` }}{{ end }}`,
    },
  };
}

/** Part of a template that runs a query, with the alert's `who` in place of `%s`. */
export function lookUp(query: string): string {
  return `printf \`${query}\` $labels.who | query`;
}

/** A problem that was reported already stays so when an explanation comes later. Otherwise people would hear that it is over. */
function condition({ name, when, about, explained = {} }: Alert): string {
  const named =
    about === undefined ? `label_replace(${when}, 'who', 'cluster', '', '')` : relabel(when, about, "who");
  const problem = `max by (who) (${named})`;
  const reported = `ALERTS{alertname='${name}',alertstate='firing'}`;
  const { all, each } = explained;
  const excuses = [
    ...(all === undefined ? [] : [` unless on () (${all})`]),
    ...(each === undefined ? [] : [` unless on (who) (${each})`]),
  ];
  if (excuses.length === 0) return problem;
  return `${problem}${excuses.join("")} or ${problem} and on (who) ${reported}`;
}
