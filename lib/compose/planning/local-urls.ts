/** Warns of variables that suit only a developer's computer. */
import type { ComposeService, Properties } from "./service";

const LOCAL_URL = /^(?:http|ws)(s?):\/\/(?:localhost|127\.0\.0\.1)(?::(\d{1,5}))?(?:\/|$)/;

/** Variables with the names at which an application accepts visitors. */
const SITE_NAMES =
  /(?:allowed|trusted|cors).?(?:hosts?|hostnames|domains?|origins?)$|^(?:(?:app|site|public|base)_)?domain(?:_name)?$|^(?:server_name|(?:site|public|phx)_host(?:name)?)$/i;

/** Whether a name or an address means the computer that uses it. */
export function isLoopback(host: string): boolean {
  return /(?:^|\.)localhost(?:\.localdomain)?$|^127(?:\.\d+){3}$|^\[?::1\]?$/i.test(host);
}

/** The host in a URL, or in a text like `example.com:25`. */
export function hostIn(text: string): string {
  const [authority = ""] = text.replace(/^[\w+-]+:\/\//, "").split(/[/?]/, 1);
  return authority.slice(authority.lastIndexOf("@") + 1).replace(/(?<!:):\d+$/, "");
}

/**
 * Warns of variables like `APP_URL=http://localhost:8080`, with a port that the file publishes, and like `ALLOWED_HOSTS=localhost`.
 * Such applications start, and then send browsers to the wrong computer or refuse them.
 */
export function reportLocalUrls(services: readonly ComposeService[]): void {
  const published = new Set(services.flatMap(({ keys }) => keys.ports ?? []).map((port) => port.published));
  const inner = new Set(["0.0.0.0", "host.docker.internal", ...services.map(({ name }) => name)]);
  for (const service of services) {
    for (const [name, value] of service.variables) {
      const warn = (text: string) => service.warn(["environment", name], text);
      const [url, secure, port = secure ? "443" : "80"] = LOCAL_URL.exec(value) ?? [];
      const hosts = SITE_NAMES.test(name) ? (value.match(/[^\s,;"'[\]]+/g) ?? []).map(hostIn) : [];
      if (url && published.has(port))
        warn(
          "points to a port that Docker would publish on your computer; if browsers use it, set it to the address of a route with the property environment",
        );
      else if (hosts.some(isLoopback) && hosts.every((host) => isLoopback(host) || inner.has(host)))
        warn(
          "names only your own computer, so the service may refuse browsers; set it to the name or address of your site, in the file or with the property environment",
        );
    }
  }
}

/** Variables that name a mail server. */
const MAIL_SERVER = /smtp.{0,20}(?:host|server|url|uri|addr)|mail.{0,10}(?:host|server|dsn|url)/i;

/** Warns of mail servers outside the application, which a cluster on AWS does not reach by default. */
export function reportMailServers(
  services: readonly { service: ComposeService; properties: Properties }[],
): void {
  const inner = new Set(["0.0.0.0", ...services.flatMap(({ properties }) => properties.aliases ?? [])]);
  const isOutside = (host: string) => host.includes(".") && !isLoopback(host) && !inner.has(host);
  for (const { service } of services) {
    const [mail] =
      service.variables.find(
        ([name, value]) =>
          MAIL_SERVER.test(name) &&
          !/user|pass/i.test(name) &&
          !/^https?:/.test(value) &&
          isOutside(hostIn(value)),
      ) ?? [];
    if (mail !== undefined)
      service.warn(
        ["environment", mail],
        "on AWS, tasks reach only the ports 80 and 443 outside; to send mail, add its port to the cluster's property outbound",
      );
  }
}
