/** The words for how a way relates to the guarded routes beside it. With them, a plan also shows what the removal of a route opens. */
import {
  admittedBy,
  EVERYONE,
  type Guards,
  hasGuards,
  type Requests,
  visitorsOf,
  type Way,
} from "./exposure";
import { shortList } from "./exposure-text";
import { bitsOf, containedIn } from "./networks";
import { covers, matchingHosts, overlap } from "./route-paths";
import { routeKey } from "./router";

/** A route, which may be no longer declared. */
type Route = Required<Pick<Way, "requests" | "guards">>;

/** The words that follow the visitors of some of these ways. */
export function remarksOn(
  ways: readonly Way[],
  nameOf: (requests: Requests) => string = routeKey,
): Map<Way, string> {
  const routed = ways.filter((way): way is Way & Route => way.requests !== undefined);
  const guarded = routed.filter(({ guards }) => hasGuards(guards));
  const exceptions = guarded
    .filter(({ kind }) => kind === "route")
    .flatMap((route) =>
      heirsOf(route, ways).map(({ way, lost }) => ({ way, text: `${nameOf(route.requests)} (has ${lost})` })),
    );
  const byHeir = Map.groupBy(exceptions, ({ way }) => way);
  return new Map(
    ways.flatMap((way): [Way, string][] => {
      const texts = byHeir.get(way)?.map(({ text }) => text);
      if (texts) return [[way, `, except ${shortList(texts.sort())}`]];
      if (way.requests !== undefined || way.protocol !== "tcp") return [];
      const own = guarded.filter(({ task, taskPort }) => task === way.task && taskPort === way.taskPort);
      const lost = lostGuards(own, way);
      return lost.length === 0 ? [] : [[way, `, without the ${lost.join(" and ")} of its route`]];
    }),
  );
}

/** The routes that get the requests of another one if that is removed, and that lack some of its guards, such as `a password`. */
export function heirsOf(route: Route, ways: readonly Way[]): { way: Way; lost: string }[] {
  const { host, path } = route.requests;
  const hosts = matchingHosts(host);
  const rank = (requests: Requests) => hosts.indexOf(requests.host);
  // The routers try them in this order.
  const next = ways
    .filter((way): way is Way & Route => way.kind === "route" && hosts.includes(way.requests?.host))
    .filter(({ requests }) => rank(requests) > 0 || requests.path.length < path.length)
    .filter(({ requests }) => overlap(requests, route.requests))
    .sort(({ requests: a }, { requests: b }) => rank(a) - rank(b) || b.path.length - a.path.length);
  const last = next.findIndex(({ requests }) => covers(requests, route.requests));
  return next.slice(0, last + 1 || undefined).flatMap((way) => {
    const lost = lostGuards([route], way).map((one) =>
      one === "networks" ? "its own networks" : `a ${one}`,
    );
    return lost.length === 0 ? [] : { way, lost: lost.join(" and ") };
  });
}

function lostGuards(routes: readonly Route[], way: Way): string[] {
  const lacks = (has: (guards: Guards) => unknown) =>
    !has(way.guards) && routes.some(({ guards }) => has(guards));
  const lacksLimit =
    lacks(({ limits }) => limits?.length) ||
    lacks(({ limits }) => limits?.some(({ path, methods }) => (path ?? methods) === undefined));
  return [
    ...(lacks(({ hasPassword }) => hasPassword) ? ["password"] : []),
    ...(routes.some(({ guards }) => admitsMore(way, guards)) ? ["networks"] : []),
    ...(lacksLimit ? ["rate limit"] : []),
  ];
}

function admitsMore(way: Way, { cidrs }: Guards): boolean {
  const admits = containedIn(admittedBy(cidrs));
  if (EVERYONE.every(admits)) return false;
  // A port has a Terraform value in another form than a route, so the two cannot be compared.
  const visitors = visitorsOf(way).filter((one) => way.requests !== undefined || bitsOf(one) !== undefined);
  return visitors.some((one) => !admits(one) && !cidrs?.includes(one));
}
