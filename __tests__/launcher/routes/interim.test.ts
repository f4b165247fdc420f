import { NOBODY } from "../../../lib/contracts/exposure";
import { routeKey } from "../../../lib/contracts/router";
import { interimRoutes } from "../../../machines/launcher/routes/interim";
import type { DeclaredRoute } from "../../../machines/runtime/feed/route-tables";

type Given = Partial<DeclaredRoute>;

const [OFFICE, FLOOR] = ["192.0.2.0/24", "192.0.2.0/28"];
const SLOW = { requests: 10, periodSec: 60 };
const FAST = { ...SLOW, requests: 1000 };
const routeOf = (given: Given): DeclaredRoute => ({ path: "", port: 80, certificate: "none", ...given });

/** The destination and the guards of each interim route. */
function interim(old: Given[], next: Given[], { isOwn = true, defaultCidrs = [] as string[] } = {}): object {
  const settings = defaultCidrs.length > 0 ? { defaultCidrs } : {};
  const { routes = [] } = interimRoutes(
    { routes: old.map(routeOf) },
    { routes: next.map(routeOf) },
    settings,
    isOwn,
  );
  return Object.fromEntries(
    routes.map((route) => {
      const { port, taskPath, login, cidrs, rateLimits } = route;
      return [routeKey(route), { port: port === 80 ? undefined : port, taskPath, login, cidrs, rateLimits }];
    }),
  );
}

it.each<[string, Given[], Given[], object]>([
  ["a dropped password stays", [{ login: "a" }], [{}], { "*": { login: "a" } }],
  ["a new password applies", [{}], [{ login: "b" }], { "*": { login: "b" } }],
  ["a changed password applies", [{ login: "a" }], [{ login: "b" }], { "*": { login: "b" } }],
  ["wider networks wait", [{ cidrs: [FLOOR] }], [{ cidrs: [OFFICE] }], { "*": { cidrs: [FLOOR] } }],
  ["narrower networks apply", [{ cidrs: [OFFICE] }], [{ cidrs: [FLOOR] }], { "*": { cidrs: [FLOOR] } }],
  [
    "other networks admit nobody",
    [{ cidrs: [OFFICE] }],
    [{ cidrs: ["198.51.100.0/24"] }],
    { "*": { cidrs: [NOBODY] } },
  ],
  [
    "networks that share only IPv4 admit no IPv6",
    [{ cidrs: ["0.0.0.0/0", "2001:db8:1::/48"] }],
    [{ cidrs: ["0.0.0.0/0", "2001:db8:2::/48"] }],
    { "*": { cidrs: ["0.0.0.0/0", "::/128"] } },
  ],
  [
    "the limits of both hold",
    [{ rateLimits: [SLOW] }],
    [{ rateLimits: [FAST] }],
    { "*": { rateLimits: [SLOW, FAST] } },
  ],
  ["a moved route keeps its port", [{ port: 81 }], [{ port: 82 }], { "*": { port: 81 } }],
  [
    "a new route waits, and a dropped one stays",
    [{ host: "a.test" }],
    [{ host: "b.test" }],
    { "a.test": {} },
  ],
  [
    "a dropped guard of a path stays",
    [{}, { path: "/admin", login: "a" }],
    [{}],
    { "*": {}, "*/admin": { login: "a" } },
  ],
  [
    "an open path below a guard waits",
    [{ login: "a" }],
    [{ login: "a" }, { path: "/open" }],
    { "*": { login: "a" } },
  ],
  [
    "a new guard of a path applies, at the old destination",
    [{ port: 81, taskPath: "/app" }],
    [{}, { path: "/admin", login: "b" }],
    { "*": { port: 81, taskPath: "/app" }, "*/admin": { port: 81, taskPath: "/app/admin", login: "b" } },
  ],
  [
    "a new guard of a host keeps the old guards of its paths",
    [{}, { path: "/admin", login: "a" }],
    [{}, { host: "a.test", cidrs: [OFFICE] }],
    {
      "*": {},
      "*/admin": { login: "a" },
      "a.test": { cidrs: [OFFICE] },
      "a.test/admin": { login: "a", cidrs: [OFFICE] },
    },
  ],
  [
    "a dropped route does not lead around a new guard",
    [{ host: "a.test" }],
    [{ host: "b.test", port: 81, cidrs: [OFFICE] }],
    { "a.test": { cidrs: [OFFICE] } },
  ],
  [
    "a password is not asked without its certificate",
    [{}],
    [{ host: "a.test", login: "b", certificate: "automatic" }],
    { "*": { cidrs: [NOBODY] }, "a.test": { login: "b" } },
  ],
])("%s", (_, old, next, expected) => {
  expect(interim(old, next)).toEqual(expected);
});

it("a route without networks has those of the cluster", () => {
  const around = { defaultCidrs: [FLOOR] };

  expect(interim([{}], [{ cidrs: [OFFICE] }], around)).toEqual({ "*": {} });
  expect(interim([{ cidrs: [OFFICE] }], [{}], around)).toEqual({ "*": { cidrs: [FLOOR] } });
});

it("another service gets the new guards only on the routes that it loses", () => {
  const [old, next] = [[{ host: "a.test" }, { host: "b.test" }], [{ host: "a.test", login: "b" }]];

  expect(interim(old, next, { isOwn: false })).toEqual({ "a.test": { login: "b" }, "b.test": {} });
});

it("a new certificate applies to all routes of its host", () => {
  const old = [routeOf({ host: "a.test" }), routeOf({ host: "a.test", path: "/api" })];
  const next = [routeOf({ host: "a.test", certificate: "own", pem: "PEM" })];

  expect(interimRoutes({ routes: old }, { routes: next }, {}, true).routes).toMatchObject([
    { pem: "PEM" },
    { pem: "PEM" },
  ]);
});

it("published ports admit only the networks of both versions, and a new one waits", () => {
  const portOf = (port: number, cidr: string) => ({ protocol: "tcp", port, taskPort: port, cidrs: [cidr] });
  const old = { routes: [], ports: [portOf(1, FLOOR), portOf(2, OFFICE), portOf(3, "0.0.0.0/0")] };
  const next = { routes: [], ports: [portOf(1, OFFICE), portOf(2, FLOOR), portOf(4, OFFICE)] };

  expect(interimRoutes(old, next, {}, true).ports).toEqual([
    portOf(1, FLOOR),
    portOf(2, FLOOR),
    { ...portOf(3, OFFICE), cidrs: [OFFICE, FLOOR] },
  ]);
});
