import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import type { IMesosCluster } from "../mesos/workloads/i-mesos-cluster";
import { DefaultsVersion } from "../mesos/workloads/task-properties/defaults-version";
import type { TaskRoute } from "../mesos/workloads/task-properties/task-route";
import { validateKind } from "../private/property-kinds";
import type { SockShopServiceOptions } from "./service-options";
import { Launcher } from "../mesos/workloads/deployment/launcher";

/** The first version of the defaults in which the shop has routes instead of its edge router. */
export const SHOP_ROUTES_VERSION = DefaultsVersion.V4;

/** The service that gets the routes, and the one that they replace. */
export const [FRONT_END, EDGE_ROUTER] = ["front-end", "edge-router"] as const;

/** One route for every host name and address that has no route of its own. */
export const CATCH_ALL: readonly TaskRoute[] = [{}];

/**
 * The routes of the front end: those that are given, or else those of the cluster's defaults.
 *
 * @returns undefined if the shop has its edge router instead, or has disabled it
 * @throws ValidationError when the cluster or the services do not allow them
 */
export function shopRoutes(
  scope: Construct,
  cluster: IMesosCluster,
  services: Readonly<Record<string, SockShopServiceOptions>>,
  given?: TaskRoute[],
): TaskRoute[] | undefined {
  const hasFrontEnd = services[FRONT_END]?.enabled !== false;
  validateKind(scope, "routes", given, { kind: "objects" });
  if (given !== undefined) {
    if (hasFrontEnd || given.length === 0) return given;
    throw new ValidationError(
      scope,
      `'routes' must come with the service "${FRONT_END}", got it disabled; enable it, or leave 'routes' out`,
    );
  }
  // A cluster that we have not set up can have no routers, and a shop without an entrance must not get one by a new version.
  const hasChosen = typeof services[EDGE_ROUTER]?.enabled === "boolean";
  const launcher = Launcher.of(cluster);
  if (launcher.defaultsVersion < SHOP_ROUTES_VERSION || hasChosen) return undefined;
  if (!hasFrontEnd) return [];
  if (!launcher.lacksRouter) return [...CATCH_ALL];
  throw new ValidationError(
    scope,
    `'cluster' must have 'router' from DefaultsVersion.V${SHOP_ROUTES_VERSION} on, as the shop has routes instead of its edge router, ` +
      'got one without; name the networks that may use the shop there, like router: { cidrs: ["0.0.0.0/0"] }',
  );
}
