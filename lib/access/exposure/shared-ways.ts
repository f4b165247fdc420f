import type { SharedWay } from "../../contracts/exposure";
import { isWebPort } from "../../task/properties/published-port";
import { hostPortIngress, type Opening, type RouteAccess } from "./ingress";

/**
 * The ways into a cluster that do not depend on its tasks.
 *
 * @param routes undefined if it has no routers
 */
export function sharedWays(
  routes: RouteAccess | undefined,
  openings: readonly Opening[],
  lacksFirewall = false,
): SharedWay[] {
  const ports = [...new Set(openings.map(({ port }) => port))].filter(
    (port) => routes === undefined || !isWebPort({ port }),
  );
  const toHostPorts = (lacksFirewall ? [undefined] : ports).map((port): SharedWay => ({
    kind: "host port",
    port,
    ingress: hostPortIngress(port ?? 0, openings, lacksFirewall),
    guards: {},
  }));
  if (routes === undefined) return toHostPorts;
  const { ingress, routeCidrs } = routes;
  return [
    { kind: "routers", ingress, guards: {} },
    { kind: "route", ingress, guards: { cidrs: routeCidrs } },
    ...toHostPorts,
  ];
}
