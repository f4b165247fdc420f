import { portStates, portTable } from "../../../client/cluster/published-ports";
import { routeRemarks, type RouteState, routeStates, routeTable } from "../../../client/cluster/routes";

const DAY_SEC = 86_400;

function route(more: Partial<RouteState>): RouteState {
  const responses = { "2xx": 0, "5xx": 0 };
  return {
    route: "a.com",
    task: "web",
    certificate: "own",
    certificateEnd: 10 * DAY_SEC,
    responses,
    averageMs: 0,
    longestMs: 0,
    ...more,
  };
}

const REPORTS = [
  {
    host: "one",
    running: true,
    routes: [route({ responses: { "2xx": 3, "5xx": 0 }, averageMs: 10, longestMs: 30 })],
  },
  {
    host: "two",
    running: true,
    routes: [route({ responses: { "2xx": 0, "5xx": 1 }, averageMs: 50, longestMs: 50 })],
  },
  {
    host: "three",
    running: false,
    routes: [route({ route: "b.com", certificate: "automatic", certificateEnd: null })],
  },
  { host: "master", uncertified: [{ host: "b.com", reason: "it is being ordered" }] },
];

it("adds up the requests of all routers, and weighs their times", () => {
  expect(routeTable(routeStates(REPORTS))).toEqual([
    "route  task  requests  errors  average  longest  HTTPS until",
    "a.com  web   4         1       20 ms    50 ms    1970-01-11",
    "b.com  web   0         0       -        -        -",
  ]);
});

it("shows the guards that all routers apply", () => {
  const guarded = { hasPassword: true, hasRateLimit: true, cidrs: ["10.0.0.0/8"] };
  const guardsOf = (...all: Partial<RouteState>[]) =>
    routeTable(routeStates(all.map((one) => ({ host: "one", routes: [route(one)] })))).map((line) =>
      line.split(/  +/).at(-1),
    );

  expect(guardsOf(guarded, guarded)).toEqual(["guards", "password, rate limit, only 10.0.0.0/8"]);
  expect(guardsOf({ cidrs: ["0.0.0.0/32"] })).toEqual(["guards", "admits nobody"]);
  expect(guardsOf(guarded, { cidrs: ["192.0.2.0/24"] })[1]).toBe("only 10.0.0.0/8 192.0.2.0/24");
  expect(guardsOf(guarded, { hasPassword: true, cidrs: null })[1]).toBe("password");
  expect(guardsOf({ cidrs: ["0.0.0.0/0"] })[0]).toBe("HTTPS until");
  expect(guardsOf({ cidrs: ["::/0"] })[1]).toBe("only ::/0");
});

it("names a router that does not run, a missing certificate, and your own one two weeks before its end", () => {
  const cluster = { masters: [], agents: ["one", "two", "three"] };
  const always = [
    expect.stringMatching(/^the router of agent-3 does not run; .* ssh agent-3 /),
    "b.com needs a certificate: it is being ordered",
  ];
  expect(routeRemarks(cluster, REPORTS, -5 * DAY_SEC * 1000)).toEqual(always);
  expect(routeRemarks(cluster, REPORTS, 0)).toEqual([
    ...always,
    "your certificate for a.com ends on 1970-01-11; deploy a new one",
  ]);
});

test("the table of published ports has each once, with its first networks", () => {
  const cidrs = [1, 2, 3, 4].map((last) => `192.0.2.${last}/32`);
  const ports = [{ port: 53, protocol: "udp", task: "dns", taskPort: 5353, copies: 2, cidrs }];

  expect(portTable(portStates([{ ports }, {}, { ports }]))).toEqual([
    expect.stringMatching(/^published port +task +replicas +open to$/),
    expect.stringMatching(/^udp 53 +dns:5353 +2 +192.0.2.1\/32 \S+ \S+ and 1 more$/),
  ]);
});
