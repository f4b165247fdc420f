import { hasPublicName, hostOf, pathOf } from "../task-properties/task-route";
import { TaskSecret } from "../task-properties/task-secret";
import type { TaskSpec } from "../task-properties/task-rules";

/** The routes of a task as `accept-routes` on the masters reads them, without their secrets; undefined if it has none. */
export function routeUpload({ routes, replicas }: TaskSpec): object | undefined {
  if (routes.length === 0) return undefined;
  return {
    copies: replicas,
    routes: routes.map((route) => ({
      host: hostOf(route),
      path: pathOf(route),
      port: route.port,
      redirectTo: route.redirectTo?.replace(/\/$/, ""),
      cidrs: route.cidrs,
      user: route.password === undefined ? undefined : (route.user ?? "admin"),
      page: route.unavailablePage,
      certificate: route.certificate?._kind ?? "automatic",
      chain: route.certificate?._chain,
      isPublic: hasPublicName(route),
    })),
  };
}

/** The passwords and keys of a task's routes. They are uploaded with its other secrets, under names that no variable can have. */
export function routeSecrets({ routes }: TaskSpec): Record<string, TaskSecret> {
  const entries = routes.flatMap(({ password, certificate }, index) =>
    Object.entries({ password, key: certificate?._privateKey }).flatMap(([part, value]) =>
      value === undefined ? [] : [[`route-${index + 1}-${part}`, TaskSecret.fromTerraform(value)] as const],
    ),
  );
  return Object.fromEntries(entries);
}
