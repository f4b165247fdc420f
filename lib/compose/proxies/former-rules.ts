/** Reads the guards that a proxy has for services with routes of their own. The rest of its settings no longer matters, so nothing is refused. */
import type { Guards, Requests } from "../../contracts/exposure";
import { type FormerRule, guardsOf } from "../../access/exposure/ways";
import type { ComposeService } from "../planning/service";
import { EVERYTHING, type Match } from "./matches";
import { readNginxProxy, virtualHostOf } from "./nginx/virtual-hosts";
import type { Surroundings } from "./proxy-rule";
import { GuardRefusal, orRefusal, Refusal, type Setting, variablesOf } from "./settings";

/** A rule, and the service that it was for. */
export type ServiceRule = FormerRule & { readonly service: ComposeService };

/** The guards of a setting that cannot be read. */
export const UNREAD: Guards = { hasUnreadRules: true };

/** The requests of a match, in the form of a route's. */
export function requestsFor({ host, path, isExact }: Match, taskPath?: string): Requests {
  return { host, path, pathMatch: isExact ? "exact" : "prefix", taskPath };
}

/** The rules of nginx-proxy for the services that take routes. */
export function formerNginxRules(around: Surroundings): ServiceRule[] {
  const hasLogins = around.files.originOf("/etc/nginx/htpasswd") !== undefined;
  const unread = (service: ComposeService, refusal: Refusal): ServiceRule[] => {
    const mayGuard =
      refusal instanceof GuardRefusal || hasLogins || variablesOf(service).has("network_access");
    const origin = (virtualHostOf(service) as Setting).name;
    return mayGuard ? [{ service, origin, requests: requestsFor(EVERYTHING), guards: UNREAD }] : [];
  };
  const requesting = around.services.filter((one) => around.takesRoutes(one) && virtualHostOf(one));
  // Each is read alone, so that one service's refusal hides no other's guards.
  return requesting.flatMap((service) => {
    const alone: Surroundings = {
      ...around,
      takesRoutes: (one) => one === service,
      attempt: (_, action) => action(),
    };
    const rules = orRefusal(() =>
      readNginxProxy(alone).rules.flatMap(({ match, origin, routeFor }) => {
        const route = routeFor(match);
        if (route?.port === undefined) return [];
        const requests = requestsFor(match, route.taskPath);
        return { service, origin: origin.name, requests, taskPort: route.port, guards: guardsOf(route) };
      }),
    );
    return rules instanceof Refusal ? unread(service, rules) : rules;
  });
}
