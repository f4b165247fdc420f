/** The hosts and sets of paths that a route takes, and the paths as its task gets them. */
import type { Requests } from "./exposure";

/** A path, and how it is compared. */
export type Paths = Pick<Requests, "path" | "pathMatch">;

/** The hosts whose routes may take a request, in the order in which the routers try them. `undefined` is any host. */
export function matchingHosts(host: string | undefined): (string | undefined)[] {
  return [...new Set([host, host?.replace(/^[^.]+/, "*"), undefined])];
}

/** Whether one set has all paths of another. Case does not count, as many applications ignore it. */
export function covers(outer: Paths, inner: Paths): boolean {
  const [own, other] = [outer.path.toLowerCase(), inner.path.toLowerCase()];
  if (outer.pathMatch === "exact") return inner.pathMatch === "exact" && other === own;
  if (outer.pathMatch === "prefix" && inner.pathMatch === "exact") return other.startsWith(own);
  const start = outer.pathMatch === "prefix" ? own : `${own}/`;
  return own === "" || (inner.pathMatch === "prefix" ? other : `${other}/`).startsWith(start);
}

/** The paths that both sets have, if there are any. */
export function overlap(one: Paths, other: Paths): Paths | undefined {
  if (covers(one, other)) return other;
  if (covers(other, one)) return one;
  // The prefix /a/ and the name /a each have paths that the other lacks.
  const exact = [one, other].map(({ path }): Paths => ({ path, pathMatch: "exact" }));
  return exact.find((paths) => covers(one, paths) && covers(other, paths));
}

/** The paths that a task gets for some of a route's. */
export function toTask({ path, taskPath }: Requests, paths: Paths): Paths {
  if (taskPath === undefined) return { path: paths.path, pathMatch: paths.pathMatch };
  const rest = paths.path.slice(path.length);
  const whole = taskPath + (taskPath.endsWith("/") ? rest.replace(/^\//, "") : rest);
  return {
    path: paths.pathMatch === undefined ? whole.replace(/\/$/, "") : whole,
    pathMatch: paths.pathMatch,
  };
}

/** The paths that visitors can request, so that a route's task gets these. */
export function fromTask({ path, pathMatch, taskPath }: Requests, paths: Paths): Paths[] {
  if (taskPath === undefined) return [paths];
  if (!taskPath.endsWith("/")) return [{ ...paths, path: path + paths.path.slice(taskPath.length) }];
  const rest = paths.path.slice(taskPath.length);
  if (rest === "") return [{ ...paths, path }];
  // The routers add a missing slash, so the prefix /api gives /admin for /apiadmin too.
  return (pathMatch === "prefix" ? ["/", ""] : ["/"]).map((slash) => ({
    ...paths,
    path: path + slash + rest,
  }));
}
