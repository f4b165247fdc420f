import { networksText } from "../../cluster-client/published-ports";
import type { ClusterSummary, Task as SummarizedTask } from "../../stacks/cluster-summary";
import { type Change, scriptCall, triggersOf, uploadOf } from "./changes";
import type { Declaration } from "./declarations";
import { areSameRoutes, parsed, withValues } from "./definitions";
import { differences } from "./differences";
import { type Routes, routeSettings } from "./settings";
import type { Summary } from "./summary";
import { changedTriggers, isInstalled, isRenamed, type Task, type Tasks } from "./tasks";

type RouteItem = Summary["routes"][number];
type Effect = Pick<RouteItem, "action"> & { readonly detail?: string };

/** Finds the services that stay, and whose routes or published ports change. The routes of a service that stops go with it. */
export function routeItems(tasks: Tasks, clusters: readonly ClusterSummary[]): RouteItem[] {
  return tasks.services.filter(isInstalled).flatMap((service) => {
    const {
      name,
      resource: { cluster },
    } = service;
    const effect = effectOf(service, tasks);
    if (effect === undefined) return [];
    const task = clusters.find((one) => one.name === cluster)?.tasks.find((one) => one.name === name);
    const former = formerOwner(service, tasks);
    const outage =
      former === undefined ? "" : `; down until ${name} is healthy, because ${former} stops first`;
    const detail = (effect.detail || detailOf(task)) + outage;
    return { name, cluster, action: effect.action, detail, addresses: [] };
  });
}

/** Whether the routers send web requests to a service both before and after the deploy. */
export function keepsWebRoutes(service: Task, deployed: Declaration | undefined): boolean {
  return [deployed?.routes, declaredRoutes(service)].every((side) =>
    side?.routes?.some(({ redirectTo }) => redirectTo === undefined),
  );
}

/** The service that this deploy removes, and that has one of the same routes or published ports. */
function formerOwner(service: Task, tasks: Tasks): string | undefined {
  const { cluster } = service.resource;
  const own = routeSettings(declaredRoutes(service));
  return tasks.leaving.find(({ name, teardown, nextStack }) => {
    if (teardown.cluster !== cluster || nextStack !== undefined) return false;
    const deployed = routeSettings(tasks.declaredOn(cluster)?.get(name)?.routes ?? {});
    return [...deployed.keys()].some((key) => own.has(key));
  })?.name;
}

function routesUpload(resource: Change): string | undefined {
  return scriptCall(resource, "start-service")?.environment.ROUTES || uploadOf(resource, ".routes");
}

function declaredRoutes({ resource }: Task): Routes {
  const upload = routesUpload(resource) ?? "";
  return parsed<Routes>(withValues(upload, triggersOf(resource)[1], "route_value_")) ?? {};
}

function detailOf({ routes = [], publishedPorts = [] }: Partial<SummarizedTask> = {}): string {
  const ports = publishedPorts.map(
    ({ protocol, port, cidrs }) => `${protocol} ${port} for ${networksText(cidrs)}`,
  );
  return [...routes, ...ports].join(", ");
}

function effectOf(service: Task, tasks: Tasks): Effect | undefined {
  const { name, resource, old } = service;
  const upload = routesUpload(resource);
  const declarations = tasks.declaredOn(resource.cluster);
  const deployed = declarations?.get(name)?.routes;
  const isInState = old !== undefined && !isRenamed(service, tasks) && "routes" in triggersOf(old)[0];
  if (declarations === undefined ? !isInState : deployed === undefined)
    return upload === undefined ? undefined : { action: "add" };
  const declared = declaredRoutes(service);
  const redaction = { sensitive: tasks.sensitive, knowsOld: false };
  const { certain } = differences(routeSettings(deployed ?? declared), routeSettings(declared), redaction);
  const detail = certain.join(", ");
  if (upload === undefined) return { action: "remove", detail };
  return detail !== "" || (isInState && hasOtherHash(service, upload))
    ? { action: "change", detail }
    : undefined;
}

/** The hash also covers what the masters do not report, such as the page for an outage. */
function hasOtherHash({ resource, old = resource }: Task, upload: string): boolean {
  const changed = changedTriggers(old, resource).filter((trigger) => trigger.startsWith("route"));
  if (changed.join() !== "routes") return changed.length > 0;
  return !areSameRoutes(triggersOf(old)[0].routes, upload);
}
