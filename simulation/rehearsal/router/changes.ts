/** Simulates the lines of `machines/agent/routes/haproxy-changes.ts`, except for compression. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import type { OutgoingHttpHeaders } from "node:http";
import type { Route } from "./routes";

/** Whether the header `Authorization` opens a route. */
export function isLoggedIn({ login, users }: Route, authorization = ""): boolean {
  const credentials = authorization.split(" ")[1] ?? "";
  if (users === undefined)
    return login === undefined || createHash("sha256").update(credentials).digest("hex") === login;
  const [, user, password = ""] = /^([^:]*):(.*)$/.exec(Buffer.from(credentials, "base64").toString()) ?? [];
  return users.some(([name, hash]) => name === user && hashLike(hash, password) === hash);
}

function hashLike(hash: string, password: string): string | undefined {
  if (hash.startsWith("{SHA}")) return `{SHA}${createHash("sha1").update(password).digest("base64")}`;
  const [, kind, salt = ""] = hash.split("$");
  const { stdout } =
    kind === "apr1"
      ? spawnSync("openssl", ["passwd", "-apr1", "-salt", salt, "-stdin"], { input: `${password}\n` })
      : spawnSync("perl", ["-e", "chomp(@l = <STDIN>); print crypt($l[0], $l[1])"], {
          input: `${password}\n${hash}\n`,
        });
  return stdout?.toString().trim();
}

/** The status and the location with which a route redirects a request, if it does. */
export function redirectOf(route: Route, host: string, url: string): readonly [number, string] | undefined {
  for (const { pattern, location, permanent } of route.redirects ?? []) {
    // This router has only HTTP, which stands for both protocols.
    const urls = [`https://${host}${url}`, `http://${host}${url}`];
    const groups = urls.map((one) => new RegExp(pattern).exec(one)).find(Boolean);
    const target = location.replace(/\$([1-9])/g, (_, at) => groups?.[Number(at)] ?? "");
    if (groups && !urls.includes(target)) return [permanent ? 308 : 307, target];
  }
  return route.redirectTo === undefined ? undefined : [308, route.redirectTo + url];
}

/** Whether a URL has `..`, or hides the part that `taskPath` replaces. HAProxy answers it with 400. */
export function leavesPath({ path, pathMatch, taskPath }: Route, url: string): boolean {
  const sent = url.replace(/\?.*/, "").toLowerCase();
  if (taskPath !== undefined && !sent.startsWith(path.toLowerCase())) return true;
  const seen = taskUrl({ path, taskPath }, sent)
    .replace(/%2e/g, ".")
    .replace(/%2f|%5c|\\/g, "/");
  return (pathMatch ?? taskPath) !== undefined && /\/\.\.(?:[/;]|$)/.test(seen);
}

/** The path and the query that the task gets. */
export function taskUrl({ path, taskPath }: Pick<Route, "path" | "taskPath">, url: string): string {
  if (taskPath === undefined) return url;
  const rest = url.slice(path.length);
  return taskPath + (taskPath.endsWith("/") ? rest.replace(/^\//, "") : rest);
}

/** Headers with those of a route over them. */
export function withHeaders(
  headers: OutgoingHttpHeaders,
  own: Route["requestHeaders"] = {},
): OutgoingHttpHeaders {
  const all = new Map(Object.entries(headers));
  for (const [name, value] of Object.entries(own)) {
    if (value === "") all.delete(name.toLowerCase());
    else all.set(name.toLowerCase(), value);
  }
  return Object.fromEntries(all);
}
