import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { parseCidr } from "../../network/cidr";
import { validateKind } from "../../private/property-kinds";
import { validateSecret } from "../cluster/cluster-checks";
import { validateCidrs } from "../cluster/firewall";
import { validateVariableNames } from "../task-properties/text-checks";

/** Options for the routers of a cluster: HAProxy on every agent, which serves the `routes` of all tasks on ports 80 and 443. */
export interface RouterOptions {
  /**
   * Networks that may use the routes, like `["0.0.0.0/0"]`. The firewall opens both ports to them: those of the agents, or those of a
   * `NetworkLoadBalancer`. With an empty list, you open them yourself.
   */
  readonly cidrs: string[];
  /**
   * Networks of your own proxies, at most 1000. For their requests, the client's address is the last one in `X-Forwarded-For`.
   *
   * @default - none; with a `LoadBalancer`, the networks of the VPC
   */
  readonly trustedProxies?: string[];
  /**
   * Mail address of the account at the certificate authority.
   *
   * @default - hostmaster@ and the name of the route
   */
  readonly acmeEmail?: string;
  /**
   * Directory URL of the certificate authority, like `https://acme-staging-v02.api.letsencrypt.org/directory`. The masters must trust
   * its certificate. An order accepts its terms of service.
   *
   * @default - Let's Encrypt
   */
  readonly acmeServer?: string;
  /**
   * DNS provider by which the masters prove that a name is yours (DNS-01), by its code in lego, like `route53`. Wildcard names need it, and
   * so do routers that the internet cannot reach.
   *
   * @default - the authority asks the routers on port 80 (HTTP-01)
   * @see https://go-acme.github.io/lego/dns/
   */
  readonly dnsProvider?: string;
  /**
   * Variables that lego needs for `dnsProvider`. Tokens and passwords must be Terraform values, like those of ephemeral variables.
   *
   * @default - none
   */
  readonly dnsEnvironment?: Record<string, string>;
  /**
   * Version of `dnsEnvironment`, at most 64 letters, digits and ._-. Change it to give the masters the current values.
   *
   * @default - none
   */
  readonly dnsVersion?: string;
  /**
   * Version of the private key of ordered certificates, at most 64 letters, digits and ._-. A renewal keeps the key: if it has leaked,
   * change this, and all certificates are ordered again.
   *
   * @default - none
   */
  readonly keyVersion?: string;
  /**
   * A free IPv4 address in the network of the agents, like `192.168.1.100`, on hosts of your own. One agent has it, and another takes it
   * over when that router fails (VRRP).
   *
   * @default - none: clients use the addresses of the agents
   */
  readonly sharedAddress?: string;
}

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

const MOST_NETWORKS = 1000;

/** @throws ValidationError naming the property, the value and the rule */
export function validateRouter(scope: Construct, router: RouterOptions): void {
  validateKind(scope, "router", router, { kind: "object" });
  validateKind(scope, "router.cidrs", router.cidrs, { kind: "texts", isRequired: true });
  validateCidrs(scope, "router.cidrs", router.cidrs);
  validateNetworks(scope, "router.trustedProxies", router.trustedProxies);
  for (const [name, { form, rule }] of Object.entries(TEXTS)) {
    const text = router[name as keyof typeof TEXTS];
    validateKind(scope, `router.${name}`, text, { kind: "text" });
    if (text === undefined || Token.isUnresolved(text)) continue;
    if (form.test(text) && (name !== "sharedAddress" || parseCidr(`${text}/32`) !== undefined)) continue;
    throw new ValidationError(scope, `'router.${name}' must be ${rule}, got ${JSON.stringify(text)}`);
  }
  validateDnsEnvironment(scope, router);
}

function validateDnsEnvironment(scope: Construct, { dnsEnvironment, dnsProvider }: RouterOptions): void {
  const property = "router.dnsEnvironment";
  validateKind(scope, property, dnsEnvironment, { kind: "object" });
  if (dnsEnvironment === undefined) return;
  if (dnsProvider === undefined) {
    throw new ValidationError(scope, `'${property}' must come with 'dnsProvider', got it alone`);
  }
  validateVariableNames(scope, property, dnsEnvironment);
  for (const [name, value] of Object.entries(dnsEnvironment)) {
    if (/(?:TOKEN|SECRET|KEY|PASSWORD)$/.test(name)) validateSecret(scope, `${property}.${name}`, value);
    validateKind(scope, `${property}.${name}`, value, { kind: "text", isRequired: true });
  }
}

/**
 * Checks a list of networks that goes into the configuration of the routers. Its entries may be tokens.
 *
 * @throws ValidationError naming the property, the value and the rule
 */
export function validateNetworks(scope: Construct, property: string, cidrs: string[] | undefined): void {
  validateKind(scope, property, cidrs, { kind: "texts" });
  if (cidrs === undefined) return;
  if (Token.isUnresolved(cidrs)) {
    throw new ValidationError(
      scope,
      `'${property}' must be a list known at synth, got a token; give the list itself, its entries may be tokens`,
    );
  }
  if (cidrs.length > MOST_NETWORKS) {
    throw new ValidationError(scope, `'${property}' must be at most ${MOST_NETWORKS}, got ${cidrs.length}`);
  }
  validateCidrs(scope, property, cidrs);
}
