/** Finds the ports of a file's services that visitors are meant to reach through a route or a proxy, and so not directly. */
import { hasGuards } from "../../contracts/exposure";
import { guardsOf, type OwnProxy } from "../../access/exposure/ways";
import type { TaskRoute } from "../../task/properties/task-route";
import type { PlannedService } from "../planning/plan";
import { UNREAD } from "../proxies/former-rules";
import { reaches } from "../proxies/recognition";
import type { ProxySettings } from "./proxy-settings";

/** A service, with its settings if it is a proxy. */
export type ServiceWithProxy = PlannedService & { readonly proxy?: ProxySettings };

/** A port in the container of a service. */
export interface ServicePort {
  readonly service: string;
  readonly port: number;
}

/** The routes of a service, from its properties or from its labels. */
function routesOf({ service, routes }: PlannedService): readonly TaskRoute[] {
  return service.options.routes ?? routes.map(({ route }) => route);
}

/** Whether a service has any. */
export function hasRoutes(planned: PlannedService): boolean {
  return routesOf(planned).length > 0;
}

/** The tasks to which a service passes requests, and its guards; undefined if it is no proxy. */
export function ownProxyIn(
  { service, proxy }: ServiceWithProxy,
  all: readonly PlannedService[],
): OwnProxy | undefined {
  if (proxy === undefined) return undefined;
  const ports = Map.groupBy(proxy.addresses, (address) => address.split(":")[0]);
  const upstreams = all
    .filter((one) => one.service !== service && !one.isJob && reaches(service, one.service))
    .flatMap(({ service: { taskName: task }, properties: { aliases = [] } }) => {
      const own = aliases
        .flatMap((name) => ports.get(name) ?? [])
        .map((address) => Number(address.split(":")[1]));
      return [...new Set(own)].map((port) => ({ task, port }));
    });
  return { upstreams, guards: proxy.hasLogin || proxy.hasAddressRules ? UNREAD : {} };
}

/**
 * Gives the reason why a TCP port of a service must not be published unless the user names it.
 *
 * @param page the port to which `new` will add a route
 */
export function servedPorts(
  all: readonly ServiceWithProxy[],
  page?: ServicePort,
): (planned: PlannedService, port: number) => string | undefined {
  const [behind, before] = [new Map<string, string>(), new Set<string>()];
  const guarded = new Set(
    all.flatMap((one) =>
      routesOf(one)
        .filter((route) => route.redirectTo === undefined && hasGuards(guardsOf(route)))
        .map(({ port = one.properties.ports?.[0] }) => `${one.service.taskName}:${port}`),
    ),
  );
  for (const planned of all) {
    const { name, keys } = planned.service;
    const { upstreams = [], guards } = ownProxyIn(planned, all) ?? {};
    if (upstreams.some(({ task, port }) => guarded.has(`${task}:${port}`))) before.add(name);
    const isRouted = hasRoutes(planned) || name === page?.service;
    if (!isRouted && !(guards?.hasUnreadRules && keys.ports?.length)) continue;
    const reason = isRouted
      ? `a route serves it through ${name}`
      : `it would bypass the login or the rules on addresses of ${name}`;
    for (const { task, port } of upstreams) behind.set(`${task}:${port}`, reason);
  }
  return (planned, target) => {
    const { service, formerRules } = planned;
    const isRouted = routesOf(planned).some(
      ({ port = target, redirectTo }) => port === target && redirectTo === undefined,
    );
    if (isRouted || (service.name === page?.service && target === page.port)) return "a route serves it";
    if (before.has(service.name)) return "it passes requests to a service whose route has guards";
    const wasGuarded = formerRules.some(
      ({ taskPort = target, guards }) => taskPort === target && hasGuards(guards),
    );
    return wasGuarded
      ? "it would bypass the guards in the settings of its proxy"
      : behind.get(`${service.taskName}:${target}`);
  };
}
