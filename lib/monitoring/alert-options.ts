import type { ClusterAccess } from "../task/properties/protection-options";
import type { TaskLink } from "../task/properties/task-link";
import type { TaskSecret } from "../task/properties/task-secret";

/** Where alerts are sent. Each channel gets every message. The URLs are secrets, because anyone who knows one can post to it. */
export interface AlertOptions {
  /**
   * Mail server and recipients.
   *
   * @default - no mails
   */
  readonly mail?: MailOptions;
  /**
   * URL of an incoming webhook of Slack, or of a service that understands the same, such as Mattermost.
   *
   * @default - none
   */
  readonly slack?: TaskSecret;
  /**
   * URL of a workflow of Microsoft Teams that posts to a channel when it gets a webhook request.
   *
   * @default - none
   */
  readonly teams?: TaskSecret;
  /**
   * URL of a webhook of Discord.
   *
   * @default - none
   */
  readonly discord?: TaskSecret;
  /**
   * URL of a topic of ntfy 2.10 or newer, like `https://ntfy.sh/TOPIC`.
   *
   * @default - none
   */
  readonly ntfy?: TaskSecret;
  /**
   * URL that gets each message as a POST request with JSON.
   *
   * @default - none
   * @see https://prometheus.io/docs/alerting/0.28/configuration/#webhook_config
   */
  readonly webhook?: TaskSecret;
  /**
   * URL that gets a POST request every minute while the monitoring works, like that of a check at healthchecks.io. That service then
   * tells you when the whole cluster is down.
   *
   * @default - none
   */
  readonly heartbeat?: TaskSecret;
  /**
   * Links to protected tasks of the cluster that get alerts, such as your own mail server or ntfy.
   *
   * @default - none
   */
  readonly links?: TaskLink[];
  /**
   * Ports of the cluster's machines that a protected Alertmanager may reach: `ROUTES`, if the name in a URL points to an agent.
   *
   * @default - only DNS
   */
  readonly clusterAccess?: ClusterAccess[];
}

/** Options for alerts by mail. */
export interface MailOptions {
  /** Addresses of the recipients, like `["me@example.com"]`. */
  readonly to: string[];
  /** Address of the sender. */
  readonly sender: string;
  /** Host name or IPv4 address of the mail server, like `smtp.example.com`. */
  readonly server: string;
  /**
   * Port of the mail server. A `MesosCluster` in the same stack opens it for its agents, unless its `outbound` has a rule for the port.
   *
   * @default 587
   */
  readonly port?: number;
  /**
   * User name for the mail server.
   *
   * @default - no login
   */
  readonly user?: string;
  /**
   * Password of `user`.
   *
   * @default - no login
   */
  readonly password?: TaskSecret;
  /**
   * Whether the connection must be encrypted. Turn it off only for a server in your own network that needs no login.
   *
   * @default true
   */
  readonly requireTls?: boolean;
}

/** The channels of `AlertOptions` that are a URL. */
export const URL_CHANNELS = ["slack", "teams", "discord", "ntfy", "webhook", "heartbeat"] as const;

/** Name of such a channel. */
export type UrlChannel = (typeof URL_CHANNELS)[number];

/** Name of the variable in which the demo shop takes the secret of a channel. */
export function channelVariable(channel: string): string {
  return channel === "mail" ? "alerts_mail_password" : `alerts_${channel}_url`;
}

/** The port for submissions with STARTTLS. */
export const DEFAULT_MAIL_PORT = 587;
