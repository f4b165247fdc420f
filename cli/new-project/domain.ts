/** The checks and the advice for `new --domain`. */
import { isIPv4 } from "node:net";
import { hasPublicName } from "../../lib/task/properties/task-route";
import type { Inspection } from "../../lib/compose/inspection";
import type { ClusterPlan } from "./cluster-plan";
import { routeLines } from "./compose-program";
import { isPrivate } from "./own-address";
import { pageFlags } from "./page-choice";

/** Advice for a domain that the file's own proxy is not known to serve over HTTPS. */
export function proxyDomainAdvice(domain: string, service: string): string {
  const instead = ` For a certificate from the cluster's router instead, create the project with --page ${service}.`;
  return `Make sure that the settings of ${service} have ${domain} and its certificate.${hasPublicName({ host: domain }) ? instead : ""}`;
}

/** @throws Error if the name can get no certificate, or the Compose file has no page for it */
export function checkDomain(domain: string, compose?: Inspection): void {
  if (!hasPublicName({ host: domain }))
    throw new Error(
      `--domain must be a public name, got "${domain}", for which Let's Encrypt issues no certificate; leave it out to use HTTP`,
    );
  if (compose === undefined || compose.web) return;
  if (compose.otherPages.length > 0)
    throw new Error(
      `--domain needs a web page, and a wrong guess would open another port; choose it with ${pageFlags(compose)}`,
    );
  throw new Error(
    routeLines(compose).length > 0
      ? `the Compose file has its own routes for a proxy; put ${domain} into those, and leave out --domain`
      : "--domain needs a web page, but no port of the Compose file looks like one; add its port to 'ports' of its service, or name it with --page SERVICE:PORT",
  );
}

/** Advice on the DNS record. A machine on AWS has no address before the deploy. */
export function domainAdvice(plan: ClusterPlan): { notes: string[]; todos: string[] } {
  const { domain } = plan;
  if (domain === undefined) return { notes: [], todos: [] };
  const page = `The page will be at https://${domain}, with a certificate from Let's Encrypt.`;
  const record = `add an A record that points ${domain} to`;
  if (plan.kind === "aws")
    return { notes: [page, `After the deploy, ${record} the address that it prints.`], todos: [] };
  const hosts = plan.logins.map(({ host }) => host);
  const [host = "an agent"] = hosts.filter((one) => !isPrivate(one));
  const todos =
    hosts.length > 0 && hosts.every(isPrivate)
      ? [
          `Let's Encrypt cannot reach ${hosts[0]}. Forward ports 80 and 443 of a public address to it, and ${record} ` +
            "that address. Or set router.dnsProvider in main.ts, as docs/routes.md shows.",
        ]
      : [
          ...(hosts.includes(domain)
            ? []
            : [`At your DNS provider, ${record} ${isIPv4(host) ? host : `the address of ${host}`}.`]),
          "If your server's provider has a firewall, open TCP ports 80 and 443 there.",
        ];
  return { notes: [page], todos };
}
