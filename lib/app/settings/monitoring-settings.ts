import {
  channelVariable,
  type MailOptions,
  URL_CHANNELS,
  type UrlChannel,
} from "../../monitoring/alert-options";
import { type Keys, type Kind, objectOf, optional, TEXT, texts, TRUE_OR_FALSE, wholeNumber } from "./kinds";

/** `alerts` in cdktf.json: the channels that are on. Their URLs and the password for mail are variables. */
export type AlertSettings = { readonly [Name in UrlChannel]?: boolean } & {
  readonly mail?: Omit<MailOptions, "password">;
};

/** `monitoringPage` in cdktf.json: where the page is published. Its password is a variable. */
export interface PageSettings {
  readonly host: string;
  readonly user?: string;
  readonly cidrs?: string[];
}

/** The keys of cdktf.json that shape the monitoring. `alerts` and `monitoringPage` also switch it on. */
export interface MonitoringSettings {
  readonly alerts?: AlertSettings;
  readonly monitoringPage?: PageSettings;
  /** Size of the volume of Prometheus, in GiB. */
  readonly monitoringGiB?: number;
  /** Any text, which changes when a secret of the alerts or of the page does. */
  readonly monitoringSecretsVersion?: string;
}

/** Name of the Terraform variable with the password of the page. */
export const PAGE_PASSWORD = "monitoring_password";

/** Names of the variables with the secrets that these settings need. */
export function monitoringVariables({ alerts = {}, monitoringPage }: MonitoringSettings): string[] {
  return [
    ...(alerts.mail?.user === undefined ? [] : [channelVariable("mail")]),
    ...URL_CHANNELS.filter((name) => alerts[name]).map(channelVariable),
    ...(monitoringPage === undefined ? [] : [PAGE_PASSWORD]),
  ];
}

/** A switch for a channel. The error leaves out the value, which may be the channel's URL. */
function channel(name: UrlChannel): Kind<boolean> {
  return {
    read(value, place) {
      if (typeof value === "boolean") return value;
      throw new Error(
        `context.${place} in cdktf.json must be true or false, as others may read that file; ` +
          `write true, and run: export TF_VAR_${channelVariable(name)}=URL`,
      );
    },
  };
}

const MAIL = objectOf<Omit<MailOptions, "password">>("mail", {
  to: texts('a list of addresses like ["me@example.com"]', 1),
  sender: TEXT,
  server: TEXT,
  port: optional(wholeNumber(1, 65535)),
  user: optional(TEXT),
  requireTls: optional(TRUE_OR_FALSE),
});

const CHANNELS = Object.fromEntries(URL_CHANNELS.map((name) => [name, optional(channel(name))]));

/** `alerts`: where alerts are sent. */
export const ALERTS = objectOf(
  "alerts",
  { mail: optional(MAIL), ...CHANNELS } as Keys<AlertSettings>,
  'an object like { "slack": true }',
);

/** `monitoringPage`: where the page is published. */
export const MONITORING_PAGE = objectOf<PageSettings>("monitoringPage", {
  host: TEXT,
  user: optional(TEXT),
  cidrs: optional(texts('a list of networks like ["203.0.113.0/24"]', 1)),
});
