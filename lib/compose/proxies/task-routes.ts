import { Fn } from "cdktf";
import type { TaskRoute } from "../../mesos/workloads/task-properties/task-route";
import type { TaskSecret } from "../../mesos/workloads/task-properties/task-secret";
import { defined } from "../planning/service";
import type { PlannedRoute } from "./planned-routes";

/**
 * The property `routes` for planned routes, with Terraform values in place of their secrets.
 *
 * @param keep puts a value into a file that only Terraform reads
 */
export function taskRoutes(
  planned: readonly PlannedRoute[],
  keep: (name: string, value: Buffer) => TaskSecret,
): TaskRoute[] | undefined {
  if (planned.length === 0) return undefined;
  // Routes share equal secrets, so that one more host changes no secret, and restarts no task.
  const kept = new Map<string, string>();
  const secret = (value: string) => {
    if (!kept.has(value))
      kept.set(value, Fn.file(keep(`route ${kept.size}`, Buffer.from(value))._file as string));
    return kept.get(value) as string;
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
