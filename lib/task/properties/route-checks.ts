import { Token } from "cdktf";
import type { Construct } from "constructs";
import { MOST_LIMITS } from "../../contracts/router";
import { ValidationError } from "../../errors";
import { validateRouteNetworks } from "../../network/cidr-checks";
import { validateKind, validateKnownText } from "../../private/property-kinds";
import { validateSecret } from "../../private/secret-check";
import { HealthCheck } from "./health-check";
import type { RouteCertificate } from "./route-certificate";
import { validateHeaders, validateRedirects } from "./route-changes";
import {
  hostOf,
  PathMatch,
  pathOf,
  redirectTarget,
  routedPorts,
  RouteProtocol,
  type TaskRoute,
  titleOf,
} from "./task-route";
import {
  invalid,
  shown,
  validateCount,
  validateForm,
  validateKnownList,
  validateWholeNumber,
} from "../../private/value-checks";

const MOST_ROUTES = 100;
const MOST_METHODS = 20;

/** The ranges of a limit's numbers. */
export const LIMIT_RANGES = { requests: [1, 1_000_000], periodSec: [1, 86_400] } as const;

/** HAProxy keeps the whole answer in one buffer. */
const PAGE_BYTES = 12_000;

const LABEL = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";
const NAME = `(?:${LABEL}\\.)*${LABEL}`;
const PATH = "(?:/(?!\\.{1,2}(?:/|$))[a-z0-9._~-]+)*/?";

/** The form of each text, which goes into the configuration of HAProxy as it is. */
const TEXTS = {
  host: {
    form: new RegExp(`^(?=.{1,253}$)(?:\\*\\.)?${NAME}$`, "i"),
    rule: 'a name like "notes.example.com" or "*.example.com", in ASCII, without a scheme, port or path',
  },
  path: {
    form: new RegExp(`^(?=/.{0,254}$)(?!/\\.well-known/cdktf-mesos)${PATH}$`, "i"),
    rule: 'a path like "/api", of at most 255 letters, digits and ._~-, and not below /.well-known/cdktf-mesos',
  },
  taskPath: {
    form: new RegExp(`^(?=/.{0,254}$)${PATH}$`, "i"),
    rule: 'a path like "/", of at most 255 letters, digits and ._~-',
  },
  pathMatch: {
    form: new RegExp(`^(?:${Object.values(PathMatch).join("|")})$`),
    rule: "PathMatch.PREFIX or PathMatch.EXACT",
  },
  protocol: {
    form: new RegExp(`^(?:${Object.values(RouteProtocol).join("|")})$`),
    rule: "RouteProtocol.HTTP1 or RouteProtocol.HTTP2",
  },
  healthPath: { form: /^\/[!-~]{0,1023}$/, rule: 'a path like "/health", in printable ASCII' },
  redirectTo: {
    form: new RegExp(`^(?=.{1,512}$)https?://${NAME}(?::\\d{1,5})?${PATH}$`, "i"),
    rule: 'a URL like "https://example.com", without a query',
  },
  user: {
    form: /^[!-9;-~]{1,64}$/,
    rule: "at most 64 printable ASCII characters, without spaces and colons",
  },
} as const;

/** The rule that a text of a route breaks, if any. */
export function brokenRule(name: keyof typeof TEXTS, text: string | undefined): string | undefined {
  return text === undefined || TEXTS[name].form.test(text) ? undefined : TEXTS[name].rule;
}

/** @throws ValidationError when the router would refuse a route, or it has properties that contradict each other */
export function validateRoutes(scope: Construct, property: string, routes: TaskRoute[]): void {
  validateCount(scope, property, routes, MOST_ROUTES, { fix: "use a wildcard name" });
  for (const route of routes) {
    for (const name of Object.keys(TEXTS) as (keyof typeof TEXTS)[]) {
      validateKnownText(scope, `routes.${name}`, route[name]);
      validateForm(scope, `routes.${name}`, route[name], TEXTS[name].form, TEXTS[name].rule);
    }
    validateKind(scope, "routes.port", route.port, { kind: "number" });
    if (route.port !== undefined) validateWholeNumber(scope, "routes.port", route.port, [1, 65535]);
    validateGuards(scope, route);
    validateLimits(scope, route);
    validatePage(scope, route.unavailablePage);
    validateRedirect(scope, route);
    validateRedirects(scope, route);
    validateProtocol(scope, route);
    validateHeaders(scope, route);
    validateCertificate(scope, route);
  }
}

function validateGuards(scope: Construct, { cidrs, password, user, htpasswd, bypasses }: TaskRoute): void {
  validateKind(scope, "routes.bypasses", bypasses, { kind: "texts" });
  if (bypasses !== undefined) validateKnownList(scope, "routes.bypasses", bypasses);
  for (const name of bypasses ?? []) validateKnownText(scope, "routes.bypasses", name);
  validateRouteNetworks(scope, "routes.cidrs", cidrs);
  if (typeof password === "object") {
    throw new ValidationError(
      scope,
      "'routes.password' must be a string, got an object; pass stringValue of a variable",
    );
  }
  validateSecret(scope, "routes.password", password);
  validateKind(scope, "routes.htpasswd", htpasswd, { kind: "text" });
  validateSecret(scope, "routes.htpasswd", htpasswd);
  if (htpasswd !== undefined && password !== undefined)
    throw new ValidationError(
      scope,
      "'routes.htpasswd' must not be given with 'password', got both; remove one",
    );
  if (user !== undefined && password === undefined) {
    throw new ValidationError(scope, `'routes.user' must come with 'password', got ${shown(user)} alone`);
  }
}

function validateLimits(scope: Construct, route: TaskRoute): void {
  const { rateLimits = [], responseTimeoutSec } = route;
  const validateNumber = (
    name: string,
    value: unknown,
    range: readonly [number, number],
    isRequired = false,
  ) => {
    validateKind(scope, `routes.${name}`, value, { kind: "number", isRequired });
    if (value !== undefined) validateWholeNumber(scope, `routes.${name}`, value as number, range);
  };
  validateNumber("responseTimeoutSec", responseTimeoutSec, [1, 3600]);
  validateKind(scope, "routes.rateLimits", rateLimits, { kind: "objects" });
  validateCount(scope, "routes.rateLimits", rateLimits, MOST_LIMITS, {
    fix: "give a path a route of its own",
  });
  for (const { requests, periodSec, path, methods } of rateLimits) {
    validateNumber("rateLimits.requests", requests, LIMIT_RANGES.requests, true);
    validateNumber("rateLimits.periodSec", periodSec, LIMIT_RANGES.periodSec);
    validateMethods(scope, methods);
    validateKnownText(scope, "routes.rateLimits.path", path);
    validateForm(scope, "routes.rateLimits.path", path, TEXTS.path.form, TEXTS.path.rule);
    const own = route.pathMatch === PathMatch.PREFIX ? pathOf(route) : `${pathOf({ path: route.path })}/`;
    if (path !== undefined && !`${path}/`.startsWith(own))
      throw invalid(
        scope,
        "routes.rateLimits.path",
        `be within the route ${titleOf(route)}`,
        path,
        "give the whole path",
      );
  }
}

function validateMethods(scope: Construct, methods: string[] | undefined): void {
  const property = "routes.rateLimits.methods";
  validateKind(scope, property, methods, { kind: "texts" });
  if (methods === undefined) return;
  validateKnownList(scope, property, methods);
  validateCount(scope, property, methods, MOST_METHODS);
  if (methods.length === 0)
    throw invalid(scope, property, "hold a method", methods, "leave it out to count all");
  for (const method of methods) {
    validateKnownText(scope, property, method);
    validateForm(scope, property, method, /^[A-Z][A-Z-]{0,19}$/, 'methods in capitals, like "POST"');
  }
}

function validatePage(scope: Construct, page: string | undefined): void {
  validateKnownText(scope, "routes.unavailablePage", page);
  if (page === undefined) return;
  if (/^[\w./~-]{1,255}\.html?$/.test(page)) {
    throw new ValidationError(
      scope,
      `'routes.unavailablePage' must be the page itself, got the file name ${JSON.stringify(page)}; read the file with fs.readFileSync`,
    );
  }
  const bytes = Buffer.byteLength(page);
  if (bytes < 1 || bytes > PAGE_BYTES) {
    throw new ValidationError(
      scope,
      `'routes.unavailablePage' must have 1 to ${PAGE_BYTES} bytes, got ${bytes}; load its images from elsewhere`,
    );
  }
  if (/[\0\p{Surrogate}]/u.test(page)) {
    throw new ValidationError(
      scope,
      "'routes.unavailablePage' must be text without NUL characters or halves of characters; save its file as UTF-8",
    );
  }
}

function validateRedirect(scope: Construct, route: TaskRoute): void {
  const { redirectTo } = route;
  if (redirectTo === undefined) return;
  const other = (
    ["port", "protocol", "healthPath", "unavailablePage", "taskPath", "responseTimeoutSec"] as const
  ).find((name) => route[name] !== undefined);
  if (other !== undefined) {
    throw new ValidationError(
      scope,
      `'routes.${other}' must not be given with 'redirectTo', got both for ${titleOf(route)}; a redirect does not reach the task`,
    );
  }
  const { host, port, path } = redirectTarget(redirectTo);
  if (host === hostOf(route) && port === undefined && path === "") {
    const fix = "HTTP is redirected to HTTPS without that";
    throw invalid(scope, "routes.redirectTo", `lead away from ${titleOf(route)}`, redirectTo, fix);
  }
}

function validateProtocol(scope: Construct, { protocol, healthPath }: TaskRoute): void {
  if (protocol !== RouteProtocol.HTTP2 || healthPath === undefined) return;
  throw new ValidationError(
    scope,
    `'routes.healthPath' must not be given with RouteProtocol.HTTP2, got ${shown(healthPath)}; Mesos checks with HTTP/1.1, so leave it out, ` +
      "or give the task a 'healthCheck': HealthCheck.exec(…) for a probe in its image, or HealthCheck.http(…) if it speaks HTTP/1.1 too",
  );
}

function validateCertificate(scope: Construct, { certificate, host }: TaskRoute): void {
  if (certificate === undefined) return;
  const { _kind: kind, _chain: chain, _privateKey: key } = (certificate as RouteCertificate | null) ?? {};
  if (kind === undefined) {
    throw new ValidationError(
      scope,
      "'routes.certificate' must be made by RouteCertificate, got something else; use .automatic(), .own(…) or .none()",
    );
  }
  if (kind !== "none" && host === undefined) {
    throw new ValidationError(
      scope,
      "'routes.certificate' must come with 'host', got none; give the name it is for",
    );
  }
  if (kind !== "own") return;
  validateKind(scope, "routes.certificate.privateKey", key, { kind: "text", isRequired: true });
  validateSecret(scope, "routes.certificate.privateKey", key);
  validateKind(scope, "routes.certificate.chain", chain, { kind: "text", isRequired: true });
  const text = chain as string;
  if (
    Token.isUnresolved(text) ||
    (text.includes("-----BEGIN CERTIFICATE-----") && !text.includes("PRIVATE KEY"))
  )
    return;
  throw new ValidationError(
    scope,
    "'routes.certificate.chain' must hold certificates in PEM and no key, got another text; give the content of the file, in UTF-8",
  );
}

/** The properties of a task that its routes depend on or change. */
export interface RoutedTask {
  readonly routes: TaskRoute[];
  readonly ports: number[];
  readonly hostPorts: number[];
  readonly healthCheck?: HealthCheck;
}

/**
 * Gives each route its port, and the task the ports and the health check that follow from its routes.
 *
 * @throws ValidationError when the routes do not fit the other properties
 */
export function withRoutes<Task extends RoutedTask>(scope: Construct, task: Task): Task {
  if (task.routes.length === 0) return task;
  if (task.hostPorts.length > 0) {
    throw new ValidationError(
      scope,
      `'hostPorts' must not be given with 'routes', got [${task.hostPorts.join(", ")}]; ` +
        "the routers reach a task on the Weave network, so use 'ports'",
    );
  }
  const routes = task.routes.map((route) => ({ ...route, port: portOf(scope, route, task.ports) }));
  const ports = [...new Set([...task.ports, ...routedPorts(routes)])];
  return { ...task, routes, ports, healthCheck: healthCheckOf(scope, routes, task.healthCheck) };
}

function portOf(scope: Construct, route: TaskRoute, ports: readonly number[]): number | undefined {
  if (route.redirectTo !== undefined || route.port !== undefined) return route.port;
  if (ports.length === 1) return ports[0];
  throw new ValidationError(
    scope,
    `'routes.port' must be given unless 'ports' has exactly one, got none for ${titleOf(route)}`,
  );
}

/** Without a check, a new replica would get requests before it listens. Mesos has one check for each task. */
function healthCheckOf(scope: Construct, routes: TaskRoute[], given?: HealthCheck): HealthCheck | undefined {
  let check = given;
  for (const { port, healthPath } of routes) {
    if (port === undefined || healthPath === undefined) continue;
    check ??= HealthCheck.http(port, healthPath);
    if (check._requests(port, healthPath)) continue;
    throw new ValidationError(
      scope,
      `'routes.healthPath' must be the same as ${given ? "'healthCheck'" : "that of the other routes"}, got ` +
        `${JSON.stringify(healthPath)} at port ${port}; a task has one health check, so leave it out`,
    );
  }
  const [port] = routedPorts(routes);
  return check ?? (port === undefined ? undefined : HealthCheck.tcp(port));
}
