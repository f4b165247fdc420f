import { Fn } from "cdktf";
import type { TaskRoute } from "../../task/properties/task-route";
import type { TaskSecret } from "../../task/properties/task-secret";
import { defined } from "../planning/service";
import { CLOSED, type PlannedRoute } from "./planned-routes";
import type { ComposeServiceOptions } from "../planning/compose-service-options";
import type { PlannedService } from "../planning/plan";
import { admittedBy } from "../../contracts/exposure";
import { commonNetworks } from "../../contracts/networks";

/**
 * The property `routes` for planned routes, with Terraform values in place of their secrets.
 *
 * @param store puts a value into a file that only Terraform reads
 */
export function taskRoutes(
  planned: readonly PlannedRoute[],
  store: (name: string, value: Buffer) => TaskSecret,
): TaskRoute[] | undefined {
  if (planned.length === 0) return undefined;
  // Routes share equal secrets, so that one more host changes no secret, and restarts no task.
  const stored = new Map<string, string>();
  const secret = (value: string) => {
    if (!stored.has(value))
      stored.set(value, Fn.file(store(`route ${stored.size}`, Buffer.from(value))._file as string));
    return stored.get(value) as string;
  };
  return planned.map(({ route: { secretHeaders = [], ...route } }) => {
    const headers = (all?: Record<string, string>) =>
      all &&
      Object.fromEntries(
        Object.entries(all).map(([name, value]) => [
          name,
          value && secretHeaders.includes(name) ? secret(value) : value,
        ]),
      );
    return defined({
      ...route,
      redirectOrigin: undefined,
      htpasswd: route.htpasswd && secret(route.htpasswd),
      requestHeaders: headers(route.requestHeaders),
      responseHeaders: headers(route.responseHeaders),
    });
  });
}

type Options = Readonly<Record<string, ComposeServiceOptions>>;

/** Gives the networks to each route of the program that has none. */
export function withDefaultNetworks(options: Options, networks: string[] | undefined): Options {
  if (networks === undefined) return options;
  const entries = Object.entries(options).map(([name, one]) => {
    const routes = one.routes?.map((route) => ({ ...route, cidrs: route?.cidrs ?? networks }));
    return [name, { ...one, routes }] as const;
  });
  return Object.fromEntries(entries);
}

/**
 * Narrows the routes from a proxy's settings. A visitor must be in the networks, and in those that the proxy allows.
 *
 * @param ofRouter `router.routeCidrs`, which the routers themselves apply to the routes without networks
 */
export function withinNetworks(
  services: PlannedService[],
  networks: string[] | undefined,
  ofRouter: readonly string[] | undefined,
): PlannedService[] {
  const within = networks ?? ofRouter;
  if (within === undefined) return services;
  return services.map((service) => ({
    ...service,
    routes: service.routes.map((planned) => {
      const cidrs = planned.route.cidrs ? commonNetworks(planned.route.cidrs, admittedBy(within)) : networks;
      return { ...planned, route: { ...planned.route, cidrs: cidrs?.length === 0 ? CLOSED : cidrs } };
    }),
  }));
}
