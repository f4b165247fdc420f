import { once } from "node:events";
import * as http2 from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { RouteCertificate } from "../../../lib/task/properties/route-certificate";
import { PathMatch, type TaskRoute } from "../../../lib/task/properties/task-route";
import { findRoute, isAmbiguous, parseRoutes, type Route } from "../../../simulation/rehearsal/router/routes";
import { Limits } from "../../../simulation/rehearsal/router/traffic";
import { PrivateNetwork } from "./private-network";
import { type Asking, RunningRouter } from "./running-router";

const hourly = { requests: 1, periodSec: 3600 };
const cidrs = ["192.0.2.0/24"];
const ROUTES: TaskRoute[] = [
  { host: "files.lan", rateLimits: [{ ...hourly, path: "/login" }] },
  { host: "files.lan", path: "/dav/private", cidrs },
  { host: "files.lan", path: "/key", pathMatch: PathMatch.EXACT, cidrs },
  { host: "files.lan", path: "/adm", pathMatch: PathMatch.PREFIX, cidrs },
  { host: "closed.lan", cidrs },
  { host: "closed.lan", path: "/public" },
  { host: "closed.lan", path: "/form", pathMatch: PathMatch.EXACT, rateLimits: [hourly] },
  { host: "post.lan", rateLimits: [{ ...hourly, methods: ["POST", "PROPFIND"] }] },
  { host: "get.lan", rateLimits: [{ ...hourly, methods: ["GET", "OPTIONS"] }] },
  { host: "login.lan", password: "right", certificate: RouteCertificate.none(), rateLimits: [hourly] },
];
const PREFLIGHT = {
  method: "OPTIONS",
  headers: { origin: "https://app.lan", "access-control-request-method": "POST" },
};

let network: PrivateNetwork;
let router: RunningRouter;
let routes: Route[];
let clients = 0;

/** The statuses for the requests of a new client. The rehearsal's router, which ignores `cidrs`, must agree with HAProxy. */
async function statuses(address: string, ...requests: Asking[]): Promise<unknown[]> {
  const [, host = "", url = ""] = /^([^/]+)(.*)/s.exec(address) ?? [];
  const [from, limits, route] = [`127.0.8.${++clients}`, new Limits(), findRoute(routes, host, url) as Route];
  const [real, simulated] = [[] as unknown[], [] as number[]];
  for (const asking of requests) {
    real.push((await router.ask(`http://${address}`, { ...asking, from })).status);
    const request = { url, method: asking.method ?? "GET", headers: asking.headers ?? {} };
    if (isAmbiguous(routes, host, url)) simulated.push(400);
    else if (route.cidrs) simulated.push(403);
    else simulated.push(limits.refusal(route, from, request) ? 429 : route.login ? 401 : 200);
  }
  expect(simulated).toEqual(real);
  return real;
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy");
  router = new RunningRouter(network, {});
  const { stdout } = await router.machine.accept(
    "web",
    ROUTES.map((route) => ({ ...route, port: 3000 })),
  );
  routes = parseRoutes(stdout);
  await router.startCopy("web", "127.0.1.1", 3000);
  await router.use(["web 127.0.1.1 3000 web-1"]);
  await router.serve(stdout);
});
afterAll(() => {
  network?.remove();
  router?.machine.remove();
});

describe("a host with guarded and limited paths", () => {
  it.each([
    "files.lan/dav/Tom%3B%20Jerry/list.txt",
    "files.lan/dav/a%5Cb.txt",
    "files.lan/dav/a;b/private",
    "files.lan/dav%5Cprivately",
    "files.lan/dav;v=1/login",
    "files.lan/key/a;b/c",
    "closed.lan/public/a;b/c%5Cd",
  ])("serves %s, of which no reading is guarded", async (address) => {
    expect(await statuses(address, {}, {})).toEqual([200, 200]);
  });

  it.each(["/login.json", "/login;a/b", "/login%5Cb", "/LOGIN/a;b/c"])("counts %s", async (path) => {
    expect(await statuses(`files.lan${path}`, {}, {})).toEqual([200, 429]);
  });

  it.each([
    "files.lan/dav/private/a;b/c%5Cd",
    "files.lan/key;a",
    "closed.lan/public;a/b",
    "closed.lan/public%5Ca",
  ])("guards %s", async (address) => {
    expect(await statuses(address, {})).toEqual([403]);
  });

  it.each([
    ...[
      "/x/../login",
      "/x%5C..%5Clogin",
      "/%5Clogin",
      "/;a/login",
      "/%3Ba/login.json",
      "/;a%2Fb/login",
      "/;%0A/login",
    ],
    ...["/dav%5Cprivate", "/dav/private%5Ca", "/dav;a/private", "/dav/;a/%5CPRIVATE/b", "/;a/dav/private;b"],
    ...["/key;a/", "/key%5C", "/;a/key", "/%5Cadmin"],
    ...["/dav/%zz", "/login%00"],
  ])("refuses %s", async (path) => {
    expect(await statuses(`files.lan${path}`, {})).toEqual([400]);
  });

  it.each(["/public/..;/a", "/public/a%5C..%5C..%5Cb", "/form;a/b"])(
    "refuses %s, which leaves an open path",
    async (path) => {
      expect(await statuses(`closed.lan${path}`, {})).toEqual([400]);
    },
  );

  it("finds a guarded path at the end of a long one", async () => {
    expect(await statuses(`files.lan${"/;/dav".repeat(10_000)}/private`, {})).toEqual([400]);
  });
});

describe("a limit", () => {
  const by = (...methods: string[]) => methods.map((method) => ({ method }));

  it("with methods counts and refuses only those", async () => {
    expect(await statuses("post.lan/", ...by("GET", "GET", "POST", "PROPFIND", "GET"))).toEqual([
      200, 200, 200, 429, 200,
    ]);
    expect(await statuses("get.lan/", ...by("HEAD", "POST", "GET"), PREFLIGHT)).toEqual([200, 200, 429, 429]);
  });

  it("with methods counts a request that may stand for them", async () => {
    const overridden = { method: "PUT", headers: { "x-http-method-override": "POST" } };
    expect(await statuses("post.lan/", overridden, overridden)).toEqual([200, 429]);

    const socket = await network.connect(80, `127.0.8.${clients}`);
    socket.write("post / HTTP/1.1\r\nHost: post.lan\r\nConnection: close\r\n\r\n");
    expect((await socket.toArray()).join("")).toMatch(/^HTTP\/1.1 429/);
  });

  it("lets preflights pass before and after it is reached", async () => {
    expect(await statuses("files.lan/login", PREFLIGHT, PREFLIGHT, ...by("POST", "POST"), PREFLIGHT)).toEqual(
      [200, 200, 200, 429, 200],
    );
  });

  it("holds preflights to ten times its number", async () => {
    const found = await statuses("files.lan/login", ...Array<Asking>(11).fill(PREFLIGHT), {});

    expect(found).toEqual([...Array<number>(10).fill(200), 429, 200]);
  });

  it.each<[string, Asking]>([
    ["a body", { headers: { "content-length": "2" }, body: Buffer.from("{}") }],
    ["a body in chunks", { headers: { "transfer-encoding": "chunked" }, body: Buffer.from("{}") }],
    ["a cookie", { headers: { cookie: "a=b" } }],
    ["another method in a header", { headers: { "x-http-method-override": "POST" } }],
  ])("counts a preflight with %s", async (_, more) => {
    const request = { ...PREFLIGHT, ...more, headers: { ...PREFLIGHT.headers, ...more.headers } };

    expect(await statuses("files.lan/login", request, request)).toEqual([200, 429]);
  });

  it("counts a preflight that guesses a password", async () => {
    const guess = { ...PREFLIGHT, headers: { ...PREFLIGHT.headers, authorization: "Basic YTpi" } };

    expect(await statuses("login.lan/", guess, guess)).toEqual([401, 429]);
  });

  it("counts a preflight whose body comes late over HTTP/2", async () => {
    await statuses("files.lan/login", {});
    const socket = await router.connectTls("files.lan", "h2", `127.0.8.${clients}`);
    const session = http2.connect("https://files.lan", { createConnection: () => socket });
    const stream = session
      .request({ ":path": "/login", ":method": "OPTIONS", ...PREFLIGHT.headers })
      .resume();
    const answered = once(stream, "response");
    await sleep(200);
    stream.end("{}");
    const [headers] = await answered;
    session.close();

    expect(headers[":status"]).toBe(429);
  });
});
