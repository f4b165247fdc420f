import { networksText } from "../../cluster-client/published-ports";
import type { ClusterSummary, Task } from "../../stacks/cluster-summary";
import { triggersOf, uploadOf } from "./changes";
import { areSameRoutes } from "./definitions";
import type { Summary } from "./summary";
import { changedTriggers, type Service } from "./tasks";

type RouteItem = Summary["routes"][number];

/** Finds the services that stay, and whose routes or published ports change. The routes of a service that stops go with it. */
export function routeItems(services: readonly Service[], clusters: readonly ClusterSummary[]): RouteItem[] {
  return services.flatMap((service) => {
    const {
      name,
      resource: { cluster },
    } = service;
    const action = actionOf(service);
    if (action === undefined) return [];
    const task = clusters.find((one) => one.name === cluster)?.tasks?.find((one) => one.name === name);
    return { name, cluster, action, detail: detailOf(task), addresses: [] };
  });
}

function detailOf({ routes = [], publishedPorts = [] }: Partial<Task> = {}): string {
  const ports = publishedPorts.map(
    ({ protocol, port, cidrs }) => `${protocol} ${port} for ${networksText(cidrs)}`,
  );
  return [...routes, ...ports].join(", ");
}

function actionOf({ name, resource }: Service): RouteItem["action"] | undefined {
  const changed = changedTriggers(resource).filter((trigger) => trigger.startsWith("route"));
  if (resource.after === undefined || changed.length === 0) return undefined;
  const [before, after] = triggersOf(resource);
  if (before.routes === undefined) return "add";
  if (after.routes === undefined) return "remove";
  const isSame =
    changed.join() === "routes" && areSameRoutes(before.routes, uploadOf(resource, `/${name}.routes`) ?? "");
  return isSame ? undefined : "change";
}
