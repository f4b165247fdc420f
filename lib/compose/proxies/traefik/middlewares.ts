/** Carries out Traefik's middlewares with the properties of a route: https://doc.traefik.io/traefik/middlewares/http/overview/ */
import { posix } from "node:path";
import { redirectTarget } from "../../../task/properties/task-route";
import { own } from "../../reading/tree";
import type { Match } from "../matches";
import type { MountedFiles } from "../mounted-files";
import type { ProxyRoute } from "../proxy-rule";
import { orLogin, orRoutes, OWN_LOGIN, OWN_ROUTES, Refusal, type Setting, type Settings } from "../settings";
import { networksFrom, pathFrom, usersFrom } from "../values";
import { withHeaders } from "./headers";
import { withRateLimits } from "./rate-limit";
import { redirectionOf } from "./redirect-regex";

/** One middleware. */
export interface ChainEntry {
  /** In lower case, like `stripprefix`. */
  readonly kind: string;
  readonly options: Settings;
  readonly origin: Setting;
}

/** The requests that pass some middlewares. */
export interface Passage {
  readonly requests: Match;
  readonly hasTls: boolean;
  /** Whether a service is behind the middlewares. */
  readonly hasService: boolean;
  readonly files: MountedFiles;
}

/** Gives the properties that a middleware changes. */
type Middleware = (entry: ChainEntry, before: ProxyRoute, passage: Passage) => ProxyRoute;

const allowList: Middleware = ({ options, origin }, { cidrs }) => {
  const strategy = options.find(/^(?:ipstrategy|usexforwardedfor)/);
  if (strategy !== undefined)
    throw new Refusal(
      strategy,
      "the cluster's router finds the client by router.trustedProxies; set that, and remove this",
    );
  options.only(/^sourcerange$/);
  return { cidrs: networksFrom(options.list("sourcerange"), origin, cidrs) };
};

const MIDDLEWARES: Readonly<Record<string, Middleware>> = {
  ipallowlist: allowList,
  ipwhitelist: allowList,
  headers: ({ options }, before, { requests }) => withHeaders(before, options, requests.host),
  compress: ({ options }) => (options.get("")?.value === "false" ? {} : { compress: true }),
  ratelimit: ({ options, origin }, { rateLimits }) => ({
    rateLimits: withRateLimits(rateLimits, options, origin),
  }),
  // The routers try other replicas by themselves.
  retry: () => ({}),
  redirectscheme({ options, origin }) {
    if (options.get("scheme")?.value === "https") return {};
    throw new Refusal(
      origin,
      "the cluster's router redirects only to HTTPS; write scheme=https, or remove it",
    );
  },
  basicauth({ options, origin }, before, { files }) {
    options.only(/^(?:users|usersfile|realm|removeheader)$/);
    const file = options.get("usersfile");
    const text = file ? files.read(posix.resolve("/", file.value))?.text : "";
    if (text === undefined)
      throw orLogin(
        file as Setting,
        "the users of this login are not on this computer; list them in basicauth.users",
      );
    const htpasswd = usersFrom([...text.split("\n"), ...options.list("users")], origin);
    if ((before.htpasswd ?? htpasswd) !== htpasswd)
      throw new Refusal(origin, "a route has only one login; remove the other");
    return {
      htpasswd,
      ...(options.flag("removeheader") && {
        requestHeaders: { ...before.requestHeaders, Authorization: "" },
      }),
    };
  },
  stripprefix({ options, origin }, before, { requests }) {
    options.only(/^(?:prefixes|forceslash)$/);
    refuseAfterChange(origin, before);
    const prefix = options
      .list("prefixes")
      .map((one) => pathFrom(one, origin))
      .find((one) => requests.path.startsWith(one));
    if (prefix === undefined || prefix === "/") return {};
    return {
      taskPath: pathFrom(requests.path.slice(prefix.length).replace(/^\/?/, "/"), origin),
      requestHeaders: { ...before.requestHeaders, "X-Forwarded-Prefix": prefix },
    };
  },
  addprefix({ options, origin }, { taskPath }, { requests }) {
    options.only(/^prefix$/);
    return { taskPath: pathFrom(origin.value.replace(/\/$/, "") + (taskPath ?? requests.path), origin) };
  },
  redirectregex({ options, origin }, before, { requests, hasTls, hasService }) {
    const { redirect, redirectTo } = redirectionOf(options, hasTls ? "https" : "http", requests.host);
    if (redirect === undefined || before.redirectTo !== undefined) return {};
    refuseAfterChange(origin, before);
    const leaves = redirectTo !== undefined && redirectTarget(redirectTo).host !== requests.host;
    if (!leaves || (hasService && !redirect.permanent))
      return { redirects: [...(before.redirects ?? []), redirect] };
    return { redirectTo, redirectOrigin: options.get("replacement") };
  },
};

function refuseAfterChange(origin: Setting, { taskPath }: ProxyRoute): void {
  if (taskPath !== undefined)
    throw orRoutes(origin, "it follows a middleware that changes the path; put it before that one");
}

/** Whether a kind of middleware may ask for a login. */
export function mayBeLogin(kind: string): boolean {
  return /auth|plugin|cert/.test(kind);
}

/** @throws Refusal if the routers have nothing like this middleware */
export function middlewareOf({ kind, origin }: ChainEntry): Middleware {
  const found = own(MIDDLEWARES, kind);
  if (found !== undefined) return found;
  if (kind === "buffering")
    throw new Refusal(
      origin,
      "the cluster's router streams requests of any size, and cannot limit them; if this middleware is only there to allow large uploads, remove it from its router",
    );
  throw new Refusal(
    origin,
    mayBeLogin(kind)
      ? `the cluster's router cannot carry out this login or check, and without it the service would be open; use basicauth, or ${OWN_LOGIN}`
      : `the cluster's router has no such middleware; if the service can do without it, remove it from its router, or ${OWN_ROUTES}`,
    "routes",
  );
}

/** @throws Refusal for the first middleware that cannot be carried out */
export function routeAfter(chain: readonly ChainEntry[], passage: Passage): ProxyRoute {
  const route = chain.reduce<ProxyRoute>(
    (before, entry) => ({ ...before, ...middlewareOf(entry)(entry, before, passage) }),
    {},
  );
  return route.redirectTo === undefined ? route : { ...route, taskPath: undefined };
}

/** Whether a middleware redirects all requests from HTTP to HTTPS. */
export function isUpgrade({ kind, options }: ChainEntry): boolean {
  const value = (key: string) => options.get(key)?.value ?? "";
  if (kind === "redirectregex")
    return (
      /^\^?http:\/\/\(\.[*+]\)\$?$/.test(value("regex")) && /^https:\/\/\$\{?1\}?$/.test(value("replacement"))
    );
  return kind === "headers"
    ? options.flag("sslredirect") === true
    : kind === "redirectscheme" && value("scheme") === "https";
}
