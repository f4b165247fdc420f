/** The lines of a backend that redirect by patterns, change requests and answers, and check the users of an htpasswd file. */
import type { Route } from "../../runtime/router/routes";

/** Holds the URL for a moment, because HAProxy 2.4 can apply a pattern with any characters only to a header. */
const URL_HEADER = "X-Router-Url";

/** Not `text/event-stream`, whose events must not wait in a buffer. */
const COMPRESSED =
  "text/html text/plain text/css text/csv text/xml text/javascript application/javascript application/json application/ld+json " +
  "application/manifest+json application/xml application/xhtml+xml application/rss+xml application/atom+xml application/wasm image/svg+xml";

/** An application would resolve `..`, and so serve a path that has no route. */
const DENY_DOTS =
  "  http-request deny deny_status 400 if { path -i -m reg '(/|%2f|%5c|\\\\)([.]|%2e){2}(/|%2f|%5c|\\\\|;|$)' }";

/** Any text as one word of the configuration. */
export function quoted(text: string): string {
  // The buffer replaces half a surrogate pair, which the encoding would refuse.
  return `"${encodeURIComponent(Buffer.from(text).toString()).replaceAll("%", "\\x")}"`;
}

/** Quotes a text for a place where HAProxy would expand `%`. */
function literal(text: string): string {
  return quoted(text.replaceAll("%", "%%"));
}

export function* changes(route: Route): Iterable<string> {
  yield* redirects(route);
  yield* paths(route);
  yield* headers("http-request", route.requestHeaders);
  // Until its certificate has come, the route answers over HTTP. gunicorn refuses a request whose headers disagree about that.
  if (route.certificate !== "none" && route.requestHeaders?.["X-Forwarded-Ssl"] === "on")
    yield "  http-request set-header X-Forwarded-Ssl off if { req.hdr(X-Forwarded-Proto) -m str http }";
  yield* headers("http-after-response", route.responseHeaders);
  if (route.compress) yield* ["  compression algo gzip", `  compression type ${COMPRESSED}`];
}

function* redirects({ redirects: all = [] }: Route): Iterable<string> {
  if (all.length === 0) return;
  const url = `req.fhdr(${URL_HEADER})`;
  yield `  http-request set-header ${URL_HEADER} %[var(txn.scheme)]://%[req.hdr(host)]%[pathq]`;
  yield `  http-request set-var(txn.url) ${url}`;
  for (const { pattern, location, permanent } of all) {
    yield `  http-request replace-header ${URL_HEADER} ${quoted(pattern)} ${literal(location.replace(/\$(?=[1-9])/g, "\\"))}`;
    yield `  http-request redirect location %[${url}] code ${permanent ? 308 : 307} unless { ${url},strcmp(txn.url) eq 0 }`;
  }
  yield `  http-request del-header ${URL_HEADER}`;
}

function* paths({ path, pathMatch, taskPath }: Route): Iterable<string> {
  if (taskPath !== undefined) {
    const start = `(?i)^${path.replaceAll(".", "[.]")}`;
    // The route was chosen by the decoded path, but the task must get the rest as it was sent.
    yield `  http-request deny deny_status 400 unless { path -m reg '${start}' }`;
    yield "  http-request set-header X-Original-URI %[pathq]";
    yield `  http-request replace-path '${start}${taskPath.endsWith("/") ? "/?" : ""}(.*)' '${taskPath}\\1'`;
  }
  if ((pathMatch ?? taskPath) !== undefined) yield DENY_DOTS;
}

function headers(rule: string, values: Route["requestHeaders"] = {}): string[] {
  return Object.entries(values).map(([name, value]) =>
    value === "" ? `  ${rule} del-header ${name}` : `  ${rule} set-header ${name} ${literal(value)}`,
  );
}

/** The section with those users whose hashes crypt(3) knows. `logins.lua` checks the others. */
export function userList({ users }: Route, index: number): string[] {
  if (users === undefined) return [];
  const known = users.filter(([, hash]) => /^\$\d/.test(hash));
  return [
    `\nuserlist users${index}`,
    ...known.map(([name, hash]) => `  user ${quoted(name)} password ${quoted(hash)}`),
  ];
}

export function* userCheck({ users = [] }: Route, index: number, realm: string): Iterable<string> {
  for (const [name, hash] of users)
    yield `  http-request set-var(txn.hash) ${quoted(`str(${hash})`)} if { http_auth_user,hex -i ${Buffer.from(name).toString("hex")} }`;
  yield `  http-request auth realm ${realm} unless { lua.knows -m str yes } || { http_auth(users${index}) } { lua.remember -m str yes }`;
}
