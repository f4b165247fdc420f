/** Checks the headers and redirects of a route. HAProxy would refuse a wrong one, and with it all later changes of any route. */
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { attempt } from "../../contracts/attempt";
import { ValidationError } from "../../errors";
import { validateKind, validateKnownText } from "../../private/property-kinds";
import { validateSecret } from "../../private/secret-check";
import type { TaskRoute } from "./task-route";
import { invalid, validateCount, validateForm } from "../../private/value-checks";

/** HAProxy keeps 4 KiB of a buffer free for new headers, and adds some itself. `accept-routes` has the same limit. */
const HEADER_BYTES = 3000;
const MOST_HEADERS = 30;
const MOST_REDIRECTS = 20;

const HEADER_NAME = /^(?!(?:connection|content-length|transfer-encoding|upgrade)$)[a-z][\w-]{0,63}$/i;

const ESCAPE = String.raw`\\[dswDSW\W_]`;
const CLASS = String.raw`\[(?![.:=][^\]]*[.:=]\])(?!\^\])(?:${ESCAPE}|[^[\]\\])+\]`;
const PATTERN = new RegExp(
  String.raw`^(?=[!-~]{1,512}$)(?:${ESCAPE}|${CLASS}|\((?!\?[^:])|\)(?![*+{])|\{\d\d?(?:,\d{0,2})?\}|[^\\[\](){}])+$`,
);

/** The rule for the pattern of a redirect, for messages. */
export const PATTERN_RULE =
  "a regular expression of at most 512 characters and 9 groups, without flags, lookarounds, and named or repeated groups";

/** The form of the location of a redirect. */
export const LOCATION = /^[!-[\]-~]{1,512}$/;

/** The number of groups in a pattern; `undefined` unless it means the same in JavaScript, Go and HAProxy's PCRE. */
export function groupsOf(pattern: string): number | undefined {
  if (!PATTERN.test(pattern)) return undefined;
  // The flag u refuses the same ranges as PCRE, but also needless escapes.
  const strict = pattern.replace(/\\([\W_])/g, (_, one: string) => `\\x${one.charCodeAt(0).toString(16)}`);
  const groups = attempt(() => (new RegExp(`|${strict}`, "u").exec("") as string[]).length - 1);
  return groups !== undefined && groups <= 9 ? groups : undefined;
}

/** The rule that headers break, if any. It quotes nothing, because they may be secret. */
export function headersProblem(headers: Readonly<Record<string, unknown>>): string | undefined {
  const all = Object.entries(headers);
  if (all.length > MOST_HEADERS || all.flat().join("").length > HEADER_BYTES)
    return `must be at most ${MOST_HEADERS} headers of ${HEADER_BYTES} bytes in all, got more`;
  if (!all.every(([name]) => HEADER_NAME.test(name)))
    return 'must have names like "X-Frame-Options", except Connection, Content-Length, Transfer-Encoding and Upgrade, got another one';
  return all.every(([, value]) => typeof value === "string" && /^[ -~]*$/.test(value))
    ? undefined
    : "must have values of printable ASCII, got another one";
}

/** @throws ValidationError if a router could not set a header of the route */
export function validateHeaders(scope: Construct, route: TaskRoute): void {
  for (const name of ["requestHeaders", "responseHeaders"] as const) {
    validateKind(scope, `routes.${name}`, route[name], { kind: "object" });
    const problem = headersProblem(route[name] ?? {});
    if (problem !== undefined) throw new ValidationError(scope, `'routes.${name}' ${problem}`);
    for (const value of Object.values(route[name] ?? {}))
      if (Token.isUnresolved(value)) validateSecret(scope, `routes.${name}`, value);
  }
}

/** @throws ValidationError if a router could not carry out one of the route's `redirects` */
export function validateRedirects(scope: Construct, { redirects = [] }: TaskRoute): void {
  validateKind(scope, "routes.redirects", redirects, { kind: "objects" });
  validateCount(scope, "routes.redirects", redirects, MOST_REDIRECTS);
  for (const redirect of redirects) {
    for (const name of ["pattern", "location"] as const) {
      validateKnownText(scope, `routes.redirects.${name}`, redirect[name], true);
    }
    const { pattern, location } = redirect;
    if (groupsOf(pattern) === undefined)
      throw invalid(scope, "routes.redirects.pattern", `be ${PATTERN_RULE}`, pattern);
    const rule = "a URL of at most 512 ASCII characters, without spaces and backslashes";
    validateForm(scope, "routes.redirects.location", location, LOCATION, rule);
  }
}
