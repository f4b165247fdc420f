/**
 * How the routers match the paths that have a guard or a limit. Applications read a path in many ways: they may ignore its case, resolve
 * `..`, take `\` for `/`, and drop a `;` with what follows it.
 *
 * The patterns are for a decoded path without double slashes, ignore case, and mean the same in JavaScript and in HAProxy's PCRE.
 */

/** The properties of a route that the patterns depend on. */
export interface GuardedRoute {
  readonly path: string;
  readonly pathMatch?: "prefix" | "exact";
  readonly cidrs?: unknown;
  readonly login?: unknown;
  readonly rateLimits?: readonly { readonly path?: string }[];
}

const SLASH = String.raw`[/\x5c]`;

/** A parameter of the last segment. */
const PARAMETER = String.raw`;[^/\x5c]*`;

/** Applications take /login/, /login;a and /login.json for /login. */
const LIMIT_END = "(?:[^a-z0-9_-]|$)";

/** A segment `.` or `..`, by which a path may lead anywhere. */
export const DOT_SEGMENT = `${SLASH}[.][.]?(?:${SLASH}|;|$)`;

const literal = (path: string): string => path.replaceAll(".", "[.]");

/** Whether a route has networks, a password or limits. */
export function isGuarded({ cidrs, login, rateLimits }: GuardedRoute): boolean {
  return (cidrs ?? login ?? rateLimits) !== undefined;
}

/** The paths that a guarded route takes. */
export function routePattern({ path, pathMatch }: GuardedRoute): string {
  if (path === "" || pathMatch === "prefix") return `^${literal(path)}`;
  return `^${literal(path)}(?:${pathMatch === "exact" ? "/?$" : "/|$"}|${PARAMETER}$)`;
}

/** The paths that count against a limit. */
export function limitPattern(path: string): string {
  return `^${literal(path)}${LIMIT_END}`;
}

/** The paths that a guarded route or one of its limits would miss, although an application may read them as theirs. Each has `;` or `\`. */
export function disguisePatterns(route: GuardedRoute): string[] {
  const { path, pathMatch, rateLimits = [] } = route;
  const ends = { names: `(?:${SLASH}|;|$)`, exact: `${SLASH}*(?:;|$)`, prefix: "" };
  const end = ends[pathMatch === "prefix" && path.endsWith("/") ? "names" : (pathMatch ?? "names")];
  return [
    ...(path === "" ? [] : [`^(?!${routePattern(route)})${readings(path)}${end}`]),
    ...rateLimits.flatMap((limit) =>
      limit.path ? [`^(?!${limitPattern(limit.path)})${readings(limit.path)}${LIMIT_END}`] : [],
    ),
  ];
}

/**
 * The beginnings that can be read as `path`. Where a parameter ends depends on when the application decodes `%2F`, so after a `;` only the
 * last segment is looked for. That also keeps the time linear.
 */
function readings(path: string): string {
  const segments = literal(path).match(/[^/]+/g) ?? [];
  if (segments.length === 0) return "";
  const patterns = segments.map((segment) => `${SLASH}+${segment}`);
  const somePatterns = patterns.slice(0, -1).reduceRight((rest, pattern) => `(?:${pattern}${rest})?`, "");
  return String.raw`(?:${patterns.join("")}|${somePatterns}${SLASH}*;[\s\S]*${SLASH}${segments.at(-1)})`;
}
