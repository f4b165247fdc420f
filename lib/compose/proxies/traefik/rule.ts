import { EVERYTHING, type Match, shared } from "../matches";
import { orRoutes, OWN_ROUTES, Refusal, type Setting } from "../settings";
import { hostFrom, pathFrom } from "../values";
import { evaluate } from "./expression";

/** As many as a task may have routes. */
const MOST_MATCHES = 100;

/** A pattern for any one name before a domain: `.+`, `[a-z0-9-]+`, or in version 2 `{name}` and `{name:.+}`. */
const ANY_NAME =
  /^(?:\{\w+\}|(?:\{\w+:|\()?(?:\.|\\w|\[\^\\?\.\]|\[[\w-]{0,9}(?:a-z|\\w)[\w\\.-]{0,12}\])[+*][})]?)(?=\\?\.)/;

/**
 * The requests that the rule of a router takes.
 *
 * @throws Refusal if it asks for more than hosts and paths
 * @see https://doc.traefik.io/traefik/routing/routers/#rule
 */
export function matchesOf(rule: Setting): Match[] {
  const limited = (matches: Match[]) => {
    if (matches.reduce((sum, { except = [] }) => sum + 1 + except.length, 0) <= MOST_MATCHES) return matches;
    throw new Refusal(
      rule,
      `must have at most ${MOST_MATCHES} pairs of a host and a path, got more; ${OWN_ROUTES}`,
      "routes",
    );
  };
  const matches = evaluate<Match[]>(rule, {
    call: (name, texts) => limited(texts.flatMap((text) => matcher(name, text, rule))),
    or: (one, other) => limited([...one, ...other]),
    and: (some, others) =>
      limited(some.flatMap((one) => others.flatMap((other) => shared(one, other) ?? []))),
    not(except) {
      if (except.some((one) => one.except?.length))
        throw new Refusal(rule, "has a ! within another; simplify it");
      return [{ ...EVERYTHING, except }];
    },
  });
  if (matches.length === 0)
    throw new Refusal(rule, "no request can match it; write || between two hosts or two paths");
  return matches;
}

function matcher(name: string, text: string, rule: Setting): Match[] {
  switch (name) {
    case "host":
    case "hostheader":
      return [{ ...EVERYTHING, host: hostFrom(text, rule) }];
    case "hostregexp":
      return hostsLike(text.replace(/^\^|\$$/g, ""), rule).map((host) => ({ ...EVERYTHING, host }));
    case "path":
    case "pathprefix":
      return [{ path: pathFrom(text, rule), isExact: name === "path" }];
    case "clientip":
      throw orRoutes(rule, "a route cannot be chosen by ClientIP; use the middleware ipallowlist");
    default:
      throw orRoutes(
        rule,
        "a route is chosen only by Host, HostRegexp, Path and PathPrefix; remove the other matchers",
      );
  }
}

function hostsLike(pattern: string, rule: Setting): (string | undefined)[] {
  if (/^(?:\.[+*]|\{\w+:(?:\.|\[a-z[\d.-]*\.-?\])[+*]\})$/.test(pattern)) return [undefined];
  const simple = pattern.replace(ANY_NAME, "*").replace(/\\(?=[.-])/g, "");
  const [, optional, host] = /^(?:\(([\w.-]+)\)\?)?((?:\*\.)?[\w.-]+)$/.exec(simple) ?? [];
  if (host !== undefined)
    return [host, ...(optional ? [optional + host] : [])].map((one) => hostFrom(one, rule));
  throw orRoutes(rule, "HostRegexp must match all names, or all below one domain; list the names with Host");
}
