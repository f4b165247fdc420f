import { hostIn, isLoopback, variablesOf } from "./local-urls";
import type { PlannedService } from "./plan";

/** Variables that name a mail server. */
const MAIL_SERVER = /smtp.{0,20}(?:host|server|url|uri|addr)|mail.{0,10}(?:host|server|dsn|url)/i;

/** Warns of mail servers outside the application, which a cluster on AWS does not reach by default. */
export function reportMailServers(services: readonly PlannedService[]): void {
  const inner = new Set(["0.0.0.0", ...services.flatMap(({ properties }) => properties.aliases ?? [])]);
  const isOutside = (host: string) => host.includes(".") && !isLoopback(host) && !inner.has(host);
  for (const { service } of services) {
    const [mail] =
      variablesOf(service).find(
        ([name, value]) =>
          MAIL_SERVER.test(name) &&
          !/user|pass/i.test(name) &&
          !/^https?:/.test(value) &&
          isOutside(hostIn(value)),
      ) ?? [];
    if (mail !== undefined)
      service.report(
        "warning",
        ["environment", mail],
        "on AWS, tasks reach only the ports 80 and 443 outside; to send mail, add its port to the cluster's property outbound",
      );
  }
}
