import type { Match } from "../../../lib/compose/proxies/matches";
import { plannedRoutes } from "../../../lib/compose/proxies/planned-routes";
import type { ProxyRule } from "../../../lib/compose/proxies/proxy-rule";
import { settingOf } from "../../../lib/compose/proxies/settings";
import { pathOf } from "../../../lib/task/properties/task-route";
import { findRoute, parseRoutes } from "../../../simulation/rehearsal/router/routes";

const HOSTS = [undefined, "*.x.lan", "a.x.lan", "b.lan"];
const PREFIXES = ["/", "/a", "/a/", "/ab", "/a/b"];
const EXACT = ["/", "/a/c", "/abc"];
const REQUESTS = ["a.x.lan", "c.x.lan", "b.lan", "d.lan"].flatMap((host) =>
  [...PREFIXES, ...EXACT].flatMap((path) => [[host, path] as const, [host, `${path}z`] as const]),
);

function takes(match: Match, host: string, path: string): boolean {
  return (
    host.endsWith(match.host?.replace("*", "") ?? "") &&
    (match.isExact ? path === match.path : path.startsWith(match.path)) &&
    !match.except?.some((one) => takes(one, host, path))
  );
}

it("sends each request where the rule with the highest priority does, for 300 seeded sets of rules", () => {
  let state = 1;
  const pick = <Value>(all: readonly Value[]) =>
    all[(state = (state * 48271) % 2147483647) % all.length] as Value;
  const match = (isExact = pick([true, false, false])) => ({
    host: pick(HOSTS),
    path: pick(isExact ? EXACT : PREFIXES),
    isExact,
  });
  for (let round = 0; round < 300; round++) {
    const rules = [5, 4, 3, 2, 1].map((priority): ProxyRule => ({
      priority,
      rank: 0,
      hasTls: false,
      routeFor: () => ({ port: priority }),
      origin: settingOf("rule", { at: { file: "", line: 0 }, value: "" }),
      match: { ...match(), except: pick([[], [], [match()]]) },
    }));
    const planned = plannedRoutes(
      rules,
      { report: () => undefined, attempt: (_, step) => step() },
      () => undefined,
    );
    const uploaded = planned.map(({ route }) => ({
      ...route,
      path: pathOf(route),
      port: route.cidrs ? undefined : route.port,
    }));
    const routes = parseRoutes(`web ${JSON.stringify({ routes: uploaded })}`);
    expect(REQUESTS.map((request) => findRoute(routes, ...request)?.port)).toEqual(
      REQUESTS.map((request) => rules.find((rule) => takes(rule.match, ...request))?.priority),
    );
  }
});
