/** A service starts, is checked, restarts and is updated as under Docker. */
import { CONTAINER, SPEC } from "../task/properties/task-rules";
import { UpdateStrategy } from "../task/properties/update-strategy";
import { restartLimitOf } from "./planning/order";
import type { PlannedService } from "./planning/plan";
import { leastReservations } from "./planning/resources";
import { defined, type Properties } from "./planning/service";

/** @param properties those from the file, with the user's options */
export function withDockerLifecycle({ service, isJob }: PlannedService, properties: Properties): Properties {
  const sized = { ...properties, ...leastReservations(service) };
  if (isJob) return sized;
  const { healthCheck, updateStrategy, routes = [], publishedPorts = [] } = properties;
  const { ports = [], expose = [] } = service.keys;
  // Unlike under Docker, a server without any policy does not stay down.
  const isServer =
    healthCheck !== undefined || [ports, expose, routes, publishedPorts].some(({ length }) => length > 0);
  const counted = service.options.healthCheck === undefined ? healthCheck?._withRetries() : healthCheck;
  const { disable, test: [kind] = [] } = service.keys.healthcheck ?? {};
  const hasOwnCheck = healthCheck !== undefined || routes.some(({ healthPath }) => healthPath !== undefined);
  const watchesImage = !hasOwnCheck && !disable && kind !== "NONE";
  return defined({
    ...sized,
    [CONTAINER]: { ...properties[CONTAINER], ...(watchesImage && { healthCheck: "watch" as const }) },
    healthCheck: counted,
    // Two schedulers would do each job twice. Only requests gain from an overlap.
    updateStrategy: updateStrategy ?? (routes.length === 0 ? UpdateStrategy.STOP_FIRST : undefined),
    [SPEC]: {
      ...properties[SPEC],
      restart: restartLimitOf(service) ?? (isServer ? "unlimited" : "if-served"),
    },
  });
}
