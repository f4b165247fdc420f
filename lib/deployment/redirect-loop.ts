import { PathMatch, redirectTarget, type TaskRoute, titleOf } from "../task/properties/task-route";

/** Browsers give up after this many redirects. */
const MOST_REDIRECTS = 20;

/**
 * The titles of the routes that a browser passes if a route's redirect never ends; undefined if it ends.
 *
 * It follows only routes with exactly the host name of a redirect: other names may not point to this cluster.
 *
 * @param find gives the route with a title
 */
export function redirectLoop(
  start: TaskRoute,
  find: (title: string) => TaskRoute | undefined,
): string[] | undefined {
  const passed: string[] = [];
  let [route, path]: [TaskRoute | undefined, string] = [start, start.path ?? "/"];
  while (route?.redirectTo !== undefined) {
    if (passed.push(titleOf(route)) > MOST_REDIRECTS) return [...new Set(passed)];
    const { host, port, path: prefix } = redirectTarget(route.redirectTo);
    if (port !== undefined && port !== "80" && port !== "443") return undefined;
    // The router appends the whole path of the request. No route's path is longer than this.
    path = (prefix + path).slice(0, 300);
    const names = path.split("/");
    route = names
      .map((_, index) => find(host + names.slice(0, names.length - index).join("/")))
      .find((found) => found !== undefined && (found.pathMatch !== PathMatch.EXACT || found.path === path));
  }
  return undefined;
}
