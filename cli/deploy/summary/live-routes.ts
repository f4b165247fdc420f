/** Reads the routes on the masters. Unlike the state, those know the paths, and are right after an interrupted deploy. */
import type { Guards, Requests, Way } from "../../../lib/contracts/exposure";
import { heirsOf } from "../../../lib/contracts/exposure-remarks";
import { hiddenText } from "../../../lib/contracts/exposure-text";
import { routeKey } from "../../../lib/contracts/router";
import type { ClusterSummary } from "../../../lib/contracts/summary-format";
import { isInstalled, type Tasks } from "./tasks";

/** A deployed route of the stack. */
interface LiveRoute {
  readonly requests: Requests;
  readonly guards: Guards;
  readonly isRemoved: boolean;
}

/** The stack's routes on the masters; none if those did not answer. */
export function liveRoutes({ name: cluster, sharedWays }: ClusterSummary, tasks: Tasks): LiveRoute[] {
  const staying = tasks.services.filter((one) => one.resource.cluster === cluster && isInstalled(one));
  const stopping = tasks.leaving.filter((one) => one.teardown.cluster === cluster && !one.nextStack);
  const declared = staying.flatMap(({ spec }) => spec.routing?.routes ?? []);
  const routeCidrs = sharedWays.find(({ kind }) => kind === "route")?.guards.cidrs;
  return [...staying, ...stopping]
    .flatMap(({ name }) => tasks.declaredOn(cluster)?.get(name)?.routes?.routes ?? [])
    .map(({ host, path = "", pathMatch, hasPassword, cidrs = routeCidrs, rateLimits }) => ({
      requests: { host, path, pathMatch } as Requests,
      guards: { hasPassword: hasPassword || undefined, cidrs, limits: rateLimits },
      isRemoved: !declared.some((one) => one.host === host && one.path === path),
    }));
}

/** Whether the route of a way has a password now. Undefined if the masters have reported no such route. */
export function hasLivePassword({ requests }: Way, live: readonly LiveRoute[]): boolean | undefined {
  const name = requests && routeKey(requests);
  const same = live.filter((one) => routeKey(one.requests) === name);
  return same.length === 0 ? undefined : same.some(({ guards }) => guards.hasPassword);
}

/** For each way, the removed routes whose requests it gets without their guards. */
export function gainsOf(live: readonly LiveRoute[], ways: readonly Way[]): Map<Way, { text: string }[]> {
  const gains = live
    .filter(({ isRemoved }) => isRemoved)
    .flatMap((route) =>
      heirsOf(route, ways).map(({ way, lost }) => ({
        way,
        text: `${routeKey(route.requests)} WITHOUT ${lost}`,
      })),
    );
  return Map.groupBy(gains, ({ way }) => way);
}

/** Gives a function that puts these paths in the place of their tags. A tag that two of them share stays. */
export function revealer(known: readonly Requests[]): (text: string) => string {
  const byTag = Map.groupBy(known, hiddenText);
  return (text) =>
    text.replace(/\S+\/\(hidden \w+\)/g, (tag) => {
      const [name = tag, other] = new Set(byTag.get(tag)?.map(routeKey));
      return other === undefined ? name : tag;
    });
}
