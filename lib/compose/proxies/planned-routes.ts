/** Turns the rules of proxies into the routes of services. */
import { NOBODY } from "../../contracts/exposure";
import { RouteCertificate } from "../../task/properties/route-certificate";
import { hasPublicName, PathMatch, titleOf } from "../../task/properties/task-route";
import type { ComposeService } from "../planning/service";
import type { Lookup } from "../reading/variables";
import { type Choice, choicesOf } from "./precedence";
import type { ProxyRoute, ProxyRule, Surroundings } from "./proxy-rule";
import { isWritten, orRoutes, type Setting } from "./settings";

/** A route from a proxy's settings. */
export interface PlannedRoute {
  readonly route: ProxyRoute;
  /** None if the routers answer themselves. */
  readonly service?: ComposeService;
  /** For people, with the names of variables in place of their values. */
  readonly url: string;
  readonly effect: string;
  /** Whether the masters order a certificate for it. */
  readonly needsCertificate: boolean;
}

/** The networks of a route that only keeps requests from a wider one. */
export const CLOSED = [NOBODY];

type Reporter = Pick<Surroundings, "report" | "attempt">;

interface RuleRoute {
  readonly rule: ProxyRule;
  readonly route: ProxyRoute;
}

/** The routes that do what the rules do. Rules that get no request are reported. */
export function plannedRoutes(
  rules: readonly ProxyRule[],
  reporter: Reporter,
  lookup: Lookup,
): PlannedRoute[] {
  const choices = reporter.attempt(undefined, () => choicesOf(rules));
  if (choices === undefined) return [];
  const used = new Set(choices.map(({ rule }) => rule?.origin));
  for (const { service, origin } of rules.filter((one) => !one.isSpare && !used.has(one.origin)))
    reporter.report(
      "warning",
      service,
      origin,
      "gives no route, because rules with HTTPS or a higher priority take all its requests",
    );
  const routed = ruleRoutes(choices, reporter);
  const secured = new Set(routed.filter(({ rule }) => rule.hasTls).map(({ route }) => route.host));
  return routed.map(({ rule, route }) => {
    const { service, origin } = rule;
    const needsCertificate = secured.has(route.host) && hasPublicName(route);
    reportHost(route.host ?? "", needsCertificate, rule, reporter);
    const show = (text: string, setting = origin) => shown(text, setting, lookup);
    // Without a host, only a route with a password must ask for HTTP.
    const isPlain = (route.host ?? route.htpasswd) !== undefined && !secured.has(route.host);
    return {
      service,
      route: isPlain ? { ...route, certificate: RouteCertificate.none() } : route,
      url: `${needsCertificate ? "https" : "http"}://${route.host ? show(route.host) : "*"}${show(route.path ?? "")}`,
      effect: effectOf(route, route.redirectTo && show(route.redirectTo, both(origin, route.redirectOrigin))),
      needsCertificate,
    };
  });
}

function reportHost(
  host: string,
  needsCertificate: boolean,
  { service, origin }: ProxyRule,
  { report }: Reporter,
): void {
  const warn = (text: string) => report("warning", service, origin, text);
  if (needsCertificate && host.startsWith("*"))
    warn("the certificate for a wildcard needs router.dnsProvider of the cluster");
  if (/(?:^|\.)localhost$/.test(host))
    warn(
      "browsers look for this host on their own computer, so they will not reach the cluster; use a name that points to the cluster",
    );
  for (const variable of isWritten(host, origin) ? [] : (origin.tree.variables ?? []))
    report(
      "decided",
      service,
      origin,
      `the value of ${variable} is in the Terraform configuration, as a route cannot be secret`,
    );
}

function ruleRoutes(choices: readonly Choice[], { attempt }: Reporter): RuleRoute[] {
  const found = new Map<Choice | undefined, RuleRoute>();
  const titles = new Set<string>();
  for (const choice of choices) {
    const { host, path, isExact } = choice.requests;
    const wider = found.get(choice.wider);
    attempt(choice.rule?.service, () => {
      const proxied = choice.rule?.routeFor(choice.requests);
      const rule = proxied === undefined ? wider?.rule : choice.rule;
      if (rule === undefined) return;
      const route = {
        host,
        ...((isExact || path !== "/") && { path, pathMatch: isExact ? PathMatch.EXACT : PathMatch.PREFIX }),
        ...(proxied ?? { port: wider?.route.port, redirectTo: wider?.route.redirectTo, cidrs: CLOSED }),
      };
      if (titles.has(titleOf(route)))
        throw orRoutes(
          rule.origin,
          "a host cannot have routes for both Path and PathPrefix of one path; end the prefix with a slash",
        );
      titles.add(titleOf(route));
      found.set(choice, { rule, route });
    });
  }
  return [...found.values()];
}

function effectOf(route: ProxyRoute, target: string | undefined): string {
  if (route.cidrs === CLOSED) return "closed";
  const parts = [
    target === undefined ? `port ${route.port}` : `redirects to ${target}`,
    route.pathMatch === PathMatch.EXACT && "only this path",
    route.protocol && "HTTP/2",
    route.htpasswd && "with a login",
    route.cidrs && "only for some networks",
    route.rateLimits && "limits requests",
    route.taskPath && "changes the path",
    route.redirects && "redirects some URLs",
    (route.requestHeaders ?? route.responseHeaders) && "sets headers",
    route.compress && "compresses",
  ];
  return parts.filter(Boolean).join(", ");
}

/** The target of a redirect may be made of the rule's host and of a replacement. */
function both(one: Setting, other = one): Setting {
  const variables = [...new Set([one, other].flatMap(({ tree }) => tree.variables ?? []))];
  const template = [one, other]
    .map(({ tree, value }) => (tree.variables?.length ? tree.template : value))
    .join(" ");
  return { ...one, tree: { ...one.tree, variables, template } };
}

/** A part of a setting, with `${NAME}` in place of what comes from a variable. */
function shown(text: string, setting: Setting, lookup: Lookup): string {
  if (isWritten(text, setting)) return text;
  const { variables = [] } = setting.tree;
  const masked = variables.reduce((rest, name) => rest.split(lookup(name) || "\0").join(`\${${name}}`), text);
  if (masked.split(/\$\{\w+\}/).every((part) => isWritten(part, setting))) return masked;
  return text.startsWith("/") ? "/…" : `\${${variables.join(" or ")}}`;
}
