/** A proxy chooses a rule by priorities, and the routers choose a route by its host and the length of its path. This makes both agree. */
import { covers, coversHost, hostRank, type Match, shared } from "./matches";
import type { ProxyRule } from "./proxy-rule";
import { OWN_ROUTES, Refusal } from "./settings";

/** Each is compared with the others, so there is a limit. */
const MOST_MATCHES = 1000;

/** Requests that need a route of their own. Without a rule, it must keep them from a wider route. */
export interface Choice {
  readonly requests: Match;
  readonly rule?: ProxyRule;
  /** The choice that would get them otherwise. */
  readonly wider?: Choice;
}

/**
 * The fewest routes with which each request goes where the proxy would send it, the widest first.
 *
 * @throws Refusal if two services have the same claim to a request, or there are too many rules
 */
export function choicesOf(rules: readonly ProxyRule[]): Choice[] {
  const ranked = [...rules].sort(
    (one, other) =>
      other.rank - one.rank ||
      other.priority - one.priority ||
      other.match.path.length - one.match.path.length,
  );
  const narrowestFirst: Choice[] = [];
  for (const requests of distinctRequests(rules)) {
    const rule = winner(ranked, requests);
    const wider = narrowestFirst.find((one) => covers(one.requests, requests));
    const isSame =
      rule?.origin === wider?.rule?.origin &&
      rule?.rank === wider?.rule?.rank &&
      rule?.match.host === wider?.rule?.match.host;
    if (!isSame || (!requests.isExact && rule?.parts?.includes(requests.path)))
      narrowestFirst.unshift({ requests, rule, wider });
  }
  return narrowestFirst.reverse();
}

function winner(ranked: readonly ProxyRule[], requests: Match): ProxyRule | undefined {
  const [best, ...others] = ranked.filter(
    ({ match }) => covers(match, requests) && !match.except?.some((one) => covers(one, requests)),
  );
  const rival = others.find(
    ({ rank, priority, origin, match, isSpare }) =>
      rank === best?.rank &&
      priority === best.priority &&
      origin !== best.origin &&
      match.path === best.match.path &&
      !(isSpare && best.isSpare),
  );
  if (best === undefined || rival === undefined) return best;
  throw new Refusal(
    rival.origin,
    `it takes the same requests as ${best.origin.name} of ${best.service?.name ?? "the proxy"}, but a route has one target; ` +
      "remove one of the two, or give its service routes: []",
  );
}

/** Each host of a rule with each path that applies to it, in the reverse of the order in which the routers try routes. */
function distinctRequests(rules: readonly ProxyRule[]): Match[] {
  const limit = (count: number) => {
    if (count > MOST_MATCHES)
      throw new Refusal(
        (rules[0] as ProxyRule).origin,
        `an application must have at most ${MOST_MATCHES} pairs of a host and a path, got more; ${OWN_ROUTES}`,
        "routes",
      );
  };
  limit(
    rules.reduce((sum, { match, parts = [] }) => sum + 1 + parts.length + (match.except?.length ?? 0), 0),
  );
  const matches = rules.flatMap(({ match, parts = [] }) => [
    match,
    ...[...(match.except ?? []), ...parts.map((path) => ({ path }))].flatMap(
      (one) => shared(match, one) ?? [],
    ),
  ]);
  const found = new Map<string, Match>();
  for (const host of new Set(matches.map((one) => one.host))) {
    for (const { path, isExact = false } of matches.filter((one) => coversHost(one, { host })))
      found.set(`${host} ${path} ${isExact}`, { host, path, isExact });
    limit(found.size);
  }
  return [...found.values()].sort(
    (one, other) =>
      hostRank(one.host) - hostRank(other.host) ||
      one.path.length - other.path.length ||
      Number(one.isExact) - Number(other.isExact),
  );
}
