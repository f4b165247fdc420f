/** Keeps the routes of an application to its `routeCidrs`. */
import type { ComposeServiceOptions } from "../planning/compose-service-options";
import type { PlannedService } from "../planning/plan";
import { NOBODY } from "./planned-routes";
import { commonNetworks } from "./values";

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

/** Narrows the routes from a proxy's settings. A visitor must be in the networks, and in those that the proxy allows. */
export function withinNetworks(services: PlannedService[], networks: string[] | undefined): PlannedService[] {
  if (networks === undefined) return services;
  return services.map((service) => ({
    ...service,
    routes: service.routes.map((planned) => {
      const common = planned.route.cidrs ? commonNetworks(planned.route.cidrs, networks) : networks;
      return { ...planned, route: { ...planned.route, cidrs: common.length > 0 ? common : NOBODY } };
    }),
  }));
}
