import { askCopies } from "../../cluster-client/replicas";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { askRouters, type RouteState, routeStates } from "../../cluster-client/routes";

/** Prints the URLs of the shop. */
export function open({ shopUrls }: DeployedCluster): void {
  for (const url of shopUrls) process.stdout.write(`${url}\n`);
}

/**
 * Prints the URLs of the routes that the routers serve, whichever stack declares them. Without routes, it prints those of the load balancers.
 *
 * @throws Error if there are neither
 */
export async function openRoutes(cluster: DeployedCluster): Promise<void> {
  const copies = askCopies(cluster);
  const routes = routeStates(await askRouters(cluster, copies));
  const urls =
    routes.length > 0 ? routeUrls(routes, cluster.shopUrls) : cluster.hasFront ? cluster.shopUrls : [];
  if (urls.length === 0) {
    throw new Error(
      copies.some(({ routed }) => routed)
        ? "no agent could be asked for its routes; run this with the stack that creates the cluster, and see that an agent is up"
        : "no task has a route; give one 'routes' and the cluster 'router', and deploy",
    );
  }
  for (const url of urls) process.stdout.write(`${url}\n`);
  if (routes.some(({ route }) => !isForAnyHost(route)))
    process.stderr.write(
      `host names must point to the cluster, which answers at ${cluster.shopUrls.join(", ")}\n`,
    );
}

/**
 * The URLs of routes. HTTPS is used if the routers have a certificate, or a load balancer ends it.
 *
 * @param fronts URLs at which the routers answer
 */
export function routeUrls(
  routes: readonly Pick<RouteState, "route" | "certificateEnd">[],
  fronts: readonly string[],
): string[] {
  const isBehindHttps = fronts.some((url) => url.startsWith("https:"));
  return routes.flatMap(({ route, certificateEnd }) =>
    isForAnyHost(route)
      ? fronts.map((url) => `${url}${route.slice(1)}`)
      : `${isBehindHttps || certificateEnd !== null ? "https" : "http"}://${route}`,
  );
}

function isForAnyHost(route: string): boolean {
  return /^\*(\/|$)/.test(route);
}
