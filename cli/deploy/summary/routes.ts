import { provisionerInput } from "../../../client/stacks/template";
import { portKey } from "../../../lib/contracts/router";
import type { ClusterSummary, TaskSummary } from "../../../lib/contracts/summary-format";
import type { Declaration } from "./declarations";
import { differences } from "./differences";
import { type Routes, routeSettings } from "./settings";
import { isSame, recordedSpecs } from "./changes";
import type { Summary } from "./summary";
import { isInstalled, isRenamed, type Task, type Tasks } from "./tasks";

type RouteItem = Summary["routes"][number];
type Effect = Pick<RouteItem, "action"> & { readonly detail?: string };

/** Finds the services that stay, and whose routes or published ports change. The routes of a service that stops go with it. */
export function routeItems(tasks: Tasks, clusters: readonly ClusterSummary[]): RouteItem[] {
  return tasks.services.filter(isInstalled).flatMap((service) => {
    const [{ name }, { cluster }] = [service, service.resource];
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
export function preservesWebRoutes(service: Task, deployed: Declaration | undefined): boolean {
  return [deployed ? deployed.routes : recordedSpecs(service.old)[0]?.routing, service.spec.routing].every(
    (side) => side?.routes?.some(({ redirectTo }) => redirectTo === undefined),
  );
}

/** The service that this deploy stops first, and that has one of the same routes or published ports. */
function formerOwner(service: Task, tasks: Tasks): string | undefined {
  const { cluster } = service.resource;
  const own = routeSettings(service.spec.routing ?? {});
  return tasks.leaving.find(({ name, teardown, nextStack, spec }) => {
    if (teardown.cluster !== cluster || nextStack !== undefined) return false;
    const lingers =
      provisionerInput(teardown.block, "remove-task")?.declared !== undefined &&
      !tasks.declaredOn(cluster)?.has(service.name);
    if (lingers && spec !== undefined && (spec.volumes ?? spec.hostPorts) === undefined) return false;
    const deployed = routeSettings(tasks.declaredOn(cluster)?.get(name)?.routes ?? {});
    return [...deployed.keys()].some((key) => own.has(key));
  })?.name;
}

function detailOf({ routes = [], publishedPorts = [] }: Partial<TaskSummary> = {}): string {
  return [...routes, ...publishedPorts.map(portKey)].join(", ");
}

/** The routes and published ports of a service before and after the deploy. Without the masters, both hide their paths, as the state does. */
export function routingOf(service: Task, tasks: Tasks): { deployed?: Routes; declared?: Routes } {
  const { name, resource, old, spec } = service;
  const declarations = tasks.declaredOn(resource.cluster);
  if (declarations) return { deployed: declarations.get(name)?.routes, declared: spec.routing };
  const deployed = isRenamed(service, tasks) ? undefined : recordedSpecs(old)[0]?.routing;
  return { deployed, declared: recordedSpecs(resource)[1]?.routing };
}

function effectOf(service: Task, tasks: Tasks): Effect | undefined {
  const { old, spec } = service;
  const { deployed, declared } = routingOf(service, tasks);
  const recorded = isRenamed(service, tasks) ? undefined : recordedSpecs(old)[0]?.routing;
  if (deployed === undefined) return spec.routing && { action: "add" };
  const redaction = { sensitive: tasks.sensitive, knowsOld: false };
  const { certain } = differences(routeSettings(deployed), routeSettings(declared ?? {}), redaction);
  const detail = certain.join(", ");
  if (spec.routing === undefined) return { action: "remove", detail };
  return detail !== "" || (recorded && hasOtherRouting(service)) ? { action: "change", detail } : undefined;
}

/** The state also has what the masters do not report, such as the page for an outage. */
export function hasOtherRouting({ resource, old }: Task): boolean {
  return old !== undefined && !isSame(recordedSpecs(old)[0]?.routing, recordedSpecs(resource)[1]?.routing);
}
