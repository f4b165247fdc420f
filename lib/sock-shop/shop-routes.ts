import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import type { TaskRoute } from "../task/properties/task-route";
import { validateKind } from "../private/property-kinds";
import type { SockShopServiceOptions } from "./service-options";
import { TaskRegistry } from "../deployment/task-registry";

/** The service that gets the routes, and the one that they replace. */
export const [FRONT_END, EDGE_ROUTER] = ["front-end", "edge-router"] as const;

/**
 * The routes of the front end: those that are given, or else one for every host name and address that has no route of its own.
 *
 * @returns undefined if the shop has its edge router instead, or has disabled it
 * @throws ValidationError when routes are given, and the front end is disabled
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
  if (typeof services[EDGE_ROUTER]?.enabled === "boolean") return undefined;
  if (!hasFrontEnd) return [];
  return lacksRouters(TaskRegistry.of(cluster)) ? undefined : [{}];
}

/** An imported cluster is known to lack them only if the same program creates it. */
function lacksRouters(registry: TaskRegistry): boolean {
  return registry.isPlainMesos || [registry, ...registry.inOtherStacks].some((one) => one.lacksRouter);
}
