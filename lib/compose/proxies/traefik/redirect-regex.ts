/** The middleware `redirectregex`. The synth never runs a user's pattern on a text, because that could take for ever. */
import { groupsOf, LOCATION, PATTERN_RULE } from "../../../task/properties/route-changes";
import { brokenRule } from "../../../task/properties/route-checks";
import type { RouteRedirect } from "../../../task/properties/task-route";
import { orRoutes, Refusal, type Setting, type Settings } from "../settings";

/** A reference to a group, as Go writes it. */
const GROUP = /\$(?:\{(\d)\}|(\d)(?!\w))/g;

/** The scheme and the letters with which a pattern begins, and its rest. */
const START = /^\^?(https\?|https|http):\/\/((?:[\w.-](?![?*+{]))*)([^|]*)$/;

/** The meaning of the middleware for one host. With neither member, it matches no URL of that host. */
export interface Redirection {
  readonly redirect?: RouteRedirect;
  /** The target of all URLs, if each keeps its path. */
  readonly redirectTo?: string;
}

/** @throws Refusal if the routers cannot read the pattern as Traefik does */
export function redirectionOf(options: Settings, scheme: string, host = "*"): Redirection {
  options.only(/^(?:regex|replacement|permanent)$/);
  const [regex, replacement] = [options.get("regex"), options.get("replacement")];
  if (!regex?.value || !replacement?.value)
    throw new Refusal(options.first as Setting, "needs both regex and replacement; add the other");
  if (
    !LOCATION.test(replacement.value) ||
    /\$[\w{]|\$\{?0|\{\{/.test(replacement.value.replace(/\$\{[1-9]\}|\$[1-9](?!\w)/g, ""))
  )
    throw new Refusal(
      replacement,
      "must be a URL with groups like $${1}, without spaces and backslashes; correct it",
    );
  const redirect = { ...wholeUrl(regex, replacement.value), permanent: options.flag("permanent") };
  const [, schemes, start = "", rest = ""] = START.exec(regex.value.replace(/\\(?=[./:-])/g, "")) ?? [];
  if (schemes === undefined || host.startsWith("*")) return { redirect };
  if (![scheme, "https?"].includes(schemes) || !new RegExp(`^${start}`).test(`${host}/`)) return {};
  const redirectTo = targetOf(
    host.slice(start.length),
    rest.replace(/\$$/, ""),
    replacement.value.replace(GROUP, "<$1$2>"),
  );
  return brokenRule("redirectTo", redirectTo) === undefined ? { redirect, redirectTo } : { redirect };
}

/** Traefik replaces only the part of a URL that matches, and a route replaces all of it. */
function wholeUrl(regex: Setting, replacement: string): Pick<RouteRedirect, "pattern" | "location"> {
  const { value } = regex;
  const hasChoice = value.includes("|");
  const before = !hasChoice && /^(?:\^|http|\(?\.[*+])/.test(value) ? "" : "^(.*?)";
  const after = !hasChoice && /(?<!\\)(?:\$|\.[*+]\)?)$/.test(value) ? "" : "(.*)";
  const pattern = `${before}${hasChoice ? `(?:${value})` : value}${after}`;
  const [own, all] = [groupsOf(value), groupsOf(pattern)];
  if (own === undefined || all === undefined) throw orRoutes(regex, `must be ${PATTERN_RULE}; simplify it`);
  const middle = replacement.replace(GROUP, (_, braced, bare) => {
    const group = Number(braced ?? bare);
    return group > own ? "" : `$${group + (before ? 1 : 0)}`;
  });
  return { pattern, location: `${before && "$1"}${middle}${after && `$${all}`}` };
}

/**
 * Knows the usual ways to move a host.
 *
 * @param name the end of the host, which `rest` of the pattern must match
 * @param location with groups like `<1>`
 */
function targetOf(name: string, rest: string, location: string): string | undefined {
  const without = (end: string) => (location.endsWith(end) ? location.slice(0, -end.length) : undefined);
  if (rest === "(.*)" || rest === "(.+)") return without("<1>")?.concat(name);
  if (name !== "") return undefined;
  return rest === "/(.*)" || rest === "/?(.*)" ? without("/<1>") : rest === "" ? location : undefined;
}
