import type { TaskSecret } from "../task/properties/task-secret";
import {
  type AlertOptions,
  DEFAULT_MAIL_PORT,
  type MailOptions,
  URL_CHANNELS,
  type UrlChannel,
} from "./alert-options";
import { HEARTBEAT } from "../contracts/monitoring-names";
import type { MesosCluster } from "../cluster/aws/mesos-cluster";

/** Port at which a mail server speaks TLS from the start, and so offers no STARTTLS. */
const IMPLICIT_TLS_PORT = 465;

const [TITLE, TEXT] = ['{{ template "title" . }}', '{{ template "text" . }}'];

/** Receiver of each channel. Its secret is in a file of the channel's name, which the script `start/alertmanager` writes. */
const RECEIVERS: Readonly<Record<UrlChannel, object>> = {
  slack: {
    slack_configs: [
      {
        api_url_file: "slack",
        send_resolved: true,
        title: TITLE,
        text: TEXT,
        fallback: TITLE,
        title_link: "{{ .CommonLabels.page }}",
      },
    ],
  },
  teams: { msteamsv2_configs: [{ webhook_url_file: "teams", title: TITLE, text: TEXT }] },
  discord: { discord_configs: [{ webhook_url_file: "discord", title: TITLE, message: TEXT }] },
  ntfy: { webhook_configs: [{ url_file: "ntfy", max_alerts: 5 }] },
  webhook: { webhook_configs: [{ url_file: "webhook" }] },
  heartbeat: { webhook_configs: [{ url_file: "heartbeat", send_resolved: false }] },
};

/** ntfy takes only plain webhooks from Alertmanager, and fills these templates with their JSON itself. */
const NTFY = {
  tpl: "yes",
  title:
    '{{.commonLabels.cluster}}: {{if eq .status "resolved"}}resolved: {{end}}{{(index .alerts 0).annotations.summary}}',
  message:
    '{{range .alerts}}{{if eq .status "resolved"}}Resolved: {{.annotations.summary}}\n{{else}}{{.annotations.summary}}\n' +
    "Since: {{.annotations.since}}\nAffects: {{.annotations.affects}}\nNext: {{.annotations.next}}\n{{end}}{{end}}" +
    "{{with .commonLabels.page}}{{.}}{{end}}",
};

/**
 * Query for the URL of a topic of ntfy.
 *
 * @see https://docs.ntfy.sh/publish/#message-templating
 */
export const NTFY_QUERY = new URLSearchParams(NTFY).toString();

/**
 * Configuration of Alertmanager. Prometheus raises no alerts for consequences of others, so each kind of alert is an incident.
 *
 * @see https://prometheus.io/docs/alerting/0.28/configuration/
 */
export function alertmanagerConfig(options: AlertOptions): object {
  const channels = URL_CHANNELS.filter((name) => options[name] !== undefined);
  const receivers = [
    ...(options.mail === undefined ? [] : [{ name: "mail", email_configs: [mailConfig(options.mail)] }]),
    ...channels.map((name) => ({ name, ...RECEIVERS[name] })),
  ];
  const people = receivers.filter(({ name }) => name !== "heartbeat");
  const heartbeat = {
    matchers: [`alertname=${HEARTBEAT}`],
    receiver: options.heartbeat === undefined ? "nobody" : "heartbeat",
    // It repeats at the first `group_interval` after the `repeat_interval`.
    group_wait: "0s",
    group_interval: "30s",
    repeat_interval: "50s",
  };
  return {
    templates: ["messages.tmpl"],
    route: {
      receiver: "nobody",
      group_by: ["alertname", "test"],
      group_wait: "20s",
      group_interval: "1m",
      repeat_interval: "1d",
      routes: [heartbeat, ...people.map(({ name }) => ({ receiver: name, continue: true }))],
    },
    receivers: [{ name: "nobody" }, ...receivers],
    // A Prometheus that has started since the loss does not know which agent it was.
    inhibit_rules: [
      { source_matchers: ["alertname=AgentLost"], target_matchers: ["alertname=AgentsMissing"] },
    ],
  };
}

function mailConfig(mail: MailOptions): object {
  const { to, sender, server, port = DEFAULT_MAIL_PORT, user, requireTls = true } = mail;
  return {
    to: to.join(", "),
    from: sender,
    smarthost: `${server}:${port}`,
    send_resolved: true,
    ...(user !== undefined && { auth_username: user, auth_password_file: "mail" }),
    require_tls: requireTls && port !== IMPLICIT_TLS_PORT,
    headers: { Subject: TITLE },
    text: TEXT,
    html: "",
  };
}

/** The secrets of the channels, by the channel's name. */
export function channelSecrets(options: AlertOptions): [channel: string, secret: TaskSecret][] {
  const all = [
    ["mail", options.mail?.password] as const,
    ...URL_CHANNELS.map((name) => [name, options[name]] as const),
  ];
  return all.flatMap(([name, secret]) => (secret === undefined ? [] : [[name, secret]]));
}

/** Lets the agents reach the mail server, if there is one. Security groups know no host names, so any address is allowed. */
export function openMailPort(cluster: MesosCluster, mail?: Pick<MailOptions, "port">): void {
  if (mail !== undefined) cluster._allowOutbound(mail.port ?? DEFAULT_MAIL_PORT, "alerts by mail");
}
