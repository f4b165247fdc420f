import { Annotations, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { type Cidr, cidrsOverlap, parseNetwork } from "../../contracts/ipv4";
import { validateCidrs, validateNetworks, validateRouteNetworks } from "../../network/cidr-checks";
import { refuseUnknown, validateKind } from "../../private/property-kinds";
import { validateSecret } from "../../private/secret-check";
import type { RouterOptions } from "../../machine/setup/router-options";
import { CLOUDFLARE_NETWORKS } from "./cloudflare-networks";
import { dnsProviderProblem } from "./dns-providers";
import { invalid, validateWholeNumber } from "../../private/value-checks";

const VERSION = { form: /^[\w.-]{1,64}$/, rule: "at most 64 letters, digits and ._-" };

const TEXTS = {
  acmeEmail: {
    form: /^[\w.+-]{1,64}@[A-Za-z0-9.-]{1,253}$/,
    rule: 'a mail address like "admin@example.org"',
  },
  acmeServer: {
    form: /^https:\/\/[\w.:-]{1,255}\/[\w./~-]{0,255}$/,
    rule: "a URL that begins with https://",
  },
  dnsProvider: { form: /^[a-z0-9-]{1,32}$/, rule: 'the code of a provider in lego, like "route53"' },
  dnsVersion: VERSION,
  keyVersion: VERSION,
  sharedAddress: { form: /^[\d.]+$/, rule: 'an IPv4 address like "192.168.1.100"' },
} as const;

const NUMBERS = { requestLogDays: [1, 365], requestLogMiB: [8, 100_000] } as const;

const PROPERTIES = [
  ...["cidrs", "routeCidrs", "trustedProxies", "behindCloudflare", "dnsEnvironment", "requestLog"],
  ...Object.keys({ ...TEXTS, ...NUMBERS }),
];

/** @throws ValidationError naming the property, the value and the rule */
export function validateRouter(scope: Construct, router: RouterOptions): void {
  validateKind(scope, "router", router, { kind: "object" });
  refuseUnknown(scope, "router", router, PROPERTIES);
  validateKind(scope, "router.cidrs", router.cidrs, { kind: "texts", isRequired: true });
  validateCidrs(scope, "router.cidrs", router.cidrs, { allowsIpv6: true });
  validateRouteNetworks(scope, "router.routeCidrs", router.routeCidrs);
  validateNetworks(scope, "router.trustedProxies", router.trustedProxies, { allowsIpv6: true });
  for (const [name, range] of Object.entries(NUMBERS)) {
    const value = router[name as keyof typeof NUMBERS];
    validateKind(scope, `router.${name}`, value, { kind: "number" });
    if (value !== undefined) validateWholeNumber(scope, `router.${name}`, value, range);
  }
  for (const [name, { form, rule }] of Object.entries(TEXTS)) {
    const text = router[name as keyof typeof TEXTS];
    validateKind(scope, `router.${name}`, text, { kind: "text" });
    if (text === undefined || Token.isUnresolved(text)) continue;
    if (form.test(text) && (name !== "sharedAddress" || parseNetwork(`${text}/32`) !== undefined)) continue;
    throw invalid(scope, `router.${name}`, `be ${rule}`, text);
  }
  validateDnsEnvironment(scope, router);
  const problem = dnsProviderProblem(router);
  if (problem !== undefined) Annotations.of(scope).addWarning(problem);
  for (const warning of cloudflareWarnings(router)) Annotations.of(scope).addWarning(warning);
}

function validateDnsEnvironment(scope: Construct, { dnsEnvironment, dnsProvider }: RouterOptions): void {
  const property = "router.dnsEnvironment";
  validateKind(scope, property, dnsEnvironment, { kind: "object" });
  if (dnsEnvironment === undefined) return;
  if (dnsProvider === undefined) {
    throw new ValidationError(scope, `'${property}' must come with 'dnsProvider', got it alone`);
  }
  // A shell reads them.
  const wrong = Object.keys(dnsEnvironment).find((name) => !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name));
  if (wrong !== undefined)
    throw invalid(scope, property, "have names of letters, digits and underscores", wrong);
  for (const [name, value] of Object.entries(dnsEnvironment)) {
    if (/(?:TOKEN|SECRET|KEY|PASSWORD)$/.test(name)) validateSecret(scope, `${property}.${name}`, value);
    validateKind(scope, `${property}.${name}`, value, { kind: "text", isRequired: true });
  }
}

/** Names of the variables from which lego takes Cloudflare's token or key. */
const CREDENTIAL = /^(?:CF|CLOUDFLARE)_(?:DNS_API_TOKEN|API_KEY)(?:_FILE)?$/;

/** Mistakes in a router's properties for Cloudflare that would otherwise show only after the deploy. */
function cloudflareWarnings(router: RouterOptions): string[] {
  const warnings: string[] = [];
  const names = Object.keys(router.dnsEnvironment ?? {});
  if (router.dnsProvider === "cloudflare" && !names.some((name) => CREDENTIAL.test(name))) {
    warnings.push(
      `'router.dnsEnvironment' must have CF_DNS_API_TOKEN for Cloudflare, got ${names.join(", ") || "nothing"}; ` +
        "add a token that may read your zone and edit its DNS",
    );
  }
  if (router.behindCloudflare && Array.isArray(router.cidrs) && !router.cidrs.some(mayAdmitCloudflare)) {
    warnings.push(
      `'router.cidrs' must let Cloudflare's proxy in, got ${JSON.stringify(router.cidrs)}; ` +
        `add "0.0.0.0/0" (the route's own 'cidrs' can keep the site private)`,
    );
  }
  return warnings;
}

/** A token may be any network. */
function mayAdmitCloudflare(text: string): boolean {
  const cidr = parseNetwork(text);
  return (
    cidr === undefined || CLOUDFLARE_NETWORKS.some((one) => cidrsOverlap(cidr, parseNetwork(one) as Cidr))
  );
}
