import { TerraformStack } from "cdktf";
import * as fc from "fast-check";
import {
  ComposeApplication,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  PathMatch,
  type TaskRoute,
} from "../../lib";
import type { Way } from "../../lib/contracts/exposure";
import { bypassProblems } from "../../lib/access/exposure/exposure-checks";
import { waysTo } from "../../lib/access/exposure/ways";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { titleOf } from "../../lib/task/properties/task-route";
import { orderedRoutes, parseServices } from "../../machines/runtime/router/routes";
import { withKnownImages } from "../compose/known-images";
import { writeProject } from "../compose/projects";
import { app, escaped, file, SOCKET, traefik, USER } from "../compose/proxies/proxied";
import { seedsOr } from "../support/seeds";
import { testApp, testCluster, testStack } from "../support/stacks";
import { hostCluster, PASSWORD as password, type Program, synthesize } from "./programs";
import { admits, CLIENTS, isLimited, pathAtTask, PATHS, routedProgram, wayFor } from "./random-programs";

const [port, host, EVERYONE, OFFICE] = [3000, "blog.lan", ["0.0.0.0/0"], ["203.0.113.0/24"]];
const rateLimits = [{ requests: 10 }];

function refusalOf(program: Program, environment?: string): string {
  try {
    return synthesize(program, environment) && "";
  } catch (error) {
    return (error as Error).message;
  }
}

const routed = (...routes: TaskRoute[]): Program => ({
  tasks: { web: { routes: routes.map((one) => ({ port, ...one })) } },
});

const openPorts = (program: Program): string[] =>
  synthesize(program).ways.flatMap((way) => (way.kind === "published port" ? `${way.task} ${way.port}` : []));

describe("two routes to one port", () => {
  it("are refused if one bypasses the other's password, with the ways out", () => {
    expect(refusalOf(routed({ path: "/admin", password }, { host }))).toContain(
      `blog/web: 'routes' must not bypass a guard, got blog.lan, which reaches port 3000 of "web" without the login in the route */admin; ` +
        `add a route for that host with the path /admin, and with a 'password', or if it is meant to be open, give it bypasses: ["*/admin"]`,
    );
  });

  it.each<[string, TaskRoute[], string]>([
    ["any other name", [{ host, path: "/admin", password }, {}], "the login"],
    ["a wildcard", [{ host, cidrs: OFFICE }, { host: "*.blog.lan" }], "the networks"],
    ["wider networks", [{ host, cidrs: OFFICE }, { cidrs: [...OFFICE, "192.0.2.0/24"] }], "the networks"],
    ["another kind of guard", [{ host, password }, { cidrs: OFFICE }], "the login"],
    [
      "a changed path",
      [
        { host, path: "/admin", password },
        { host, path: "/api", taskPath: "/" },
      ],
      "the path /api/admin",
    ],
    [
      "a limit",
      [{ host, rateLimits: [{ path: "/login", requests: 1 }] }, {}],
      "'rateLimits' for the path /login",
    ],
    [
      "a limit on fewer methods",
      [{ host, rateLimits }, { rateLimits: [{ requests: 1, methods: ["POST"] }] }],
      "the rate limit",
    ],
    [
      "a route that takes the path of a limit",
      [
        { host, rateLimits: [{ path: "/admin/login", requests: 3 }] },
        { host, path: "/admin" },
      ],
      "give blog.lan/admin 'rateLimits' for the path /admin/login",
    ],
    [
      "another spelling",
      [{ path: "/admin", password }, { host }, { host, path: "/admin", port: 81 }],
      "the login",
    ],
  ])("are refused for %s", (_, routes, text) => expect(refusalOf(routed(...routes))).toContain(text));

  it.each<[string, TaskRoute[]]>([
    ["a public / beside a guarded /admin", [{ host }, { host, path: "/admin", password, cidrs: OFFICE }]],
    [
      "a public /hooks below a guarded /",
      [
        { host, password, rateLimits },
        { host, path: "/hooks" },
      ],
    ],
    ["the advised route", [{ path: "/admin", password }, { host }, { host, path: "/admin", password }]],
    [
      "the consent",
      [
        { path: "/admin", password },
        { host, bypasses: ["*/admin"] },
      ],
    ],
    ["another port", [{ host, password }, { port: 81 }]],
    ["other paths", [{ host, path: "/admin", password }, { path: "/api" }]],
    [
      "a redirect",
      [
        { host, password },
        { host: "www.blog.lan", port: undefined, redirectTo: "http://blog.lan" },
      ],
    ],
  ])("are valid with %s", (_, routes) => expect(refusalOf(routed(...routes))).toBe(""));

  it("are valid if the router admits no more than the guard does", () => {
    const program = routed({ host, cidrs: OFFICE }, {});
    expect(refusalOf({ ...program, router: { cidrs: OFFICE } })).toBe("");
    expect(refusalOf({ ...program, router: { cidrs: EVERYONE, routeCidrs: OFFICE } })).toBe("");
    expect(refusalOf({ ...program, router: { cidrs: OFFICE }, firewall: false })).toContain("the networks");
  });

  it("need a new consent for a new guard", () => {
    const routes = [
      { path: "/admin", password },
      { path: "/metrics", cidrs: OFFICE },
      { host, bypasses: ["*/admin", "*/typo"] },
    ];
    expect(refusalOf(routed(...routes))).toContain('bypasses: ["*/admin","*/metrics"]');
  });

  it("are compared in staging too", () => {
    const routes = [{ host: "staging.lan", password }, { host: "www.staging.lan" }];
    expect(refusalOf(routed(...routes), "staging")).toContain("without the login in the route staging.lan");
  });

  /** Tries each request on each host. Only those in the usual spelling count as guarded. */
  function hasBypass(ways: readonly Way[]): boolean {
    const passages = ["a.lan", "x.c.lan", "other.lan"].flatMap((name) =>
      PATHS.flatMap((path) => {
        const way = wayFor(ways, name, path);
        return way
          ? { way, path, target: `${way.taskPort} ${pathAtTask(way.requests, path).toLowerCase()}` }
          : [];
      }),
    );
    const clients = new Map(ways.map((way) => [way.guards, CLIENTS.filter((one) => admits(way, one))]));
    return [...Map.groupBy(passages, ({ target }) => target).values()].some((same) =>
      same.some((guarded) =>
        same.some((open) => {
          if (guarded.way.requests === open.way.requests || /[A-Z]/.test(guarded.path)) return false;
          // The routes of one host may guard its paths differently, in any spelling.
          if (
            guarded.way.requests.host === open.way.requests.host &&
            guarded.path === open.path.toLowerCase()
          )
            return false;
          return (
            (guarded.way.guards.hasPassword && !open.way.guards.hasPassword) ||
            (isLimited(guarded.way, guarded.path) && !isLimited(open.way, open.path)) ||
            clients.get(open.way.guards)?.some((one) => !clients.get(guarded.way.guards)?.includes(one))
          );
        }),
      ),
    );
  }

  it.each(seedsOr([1]))("are never accepted if some request gets around a guard (seed %i)", async (seed) => {
    const counts = { accepted: 0, refused: 0 };
    await fc.assert(
      fc.property(routedProgram, ({ router, tasks }) => {
        const routes = tasks?.api?.routes ?? [];
        const access = { ingress: [{ cidrs: router?.cidrs ?? [] }], routeCidrs: router?.routeCidrs };
        const around = { routes: access, services: new Map(), publishedPort: () => [], hostPort: () => [] };
        const ways = waysTo([{ taskName: "api", routes, publishedPorts: [], hostPorts: [] }], around);
        const declared = new Map(
          routes.map((route) => [titleOf(route), { route, taskName: "api", path: "api" }]),
        );
        const problems = bypassProblems({ ...around, ways, access, routes: declared });
        counts[problems.length === 0 ? "accepted" : "refused"]++;
        return problems.length > 0 || !hasBypass(ways);
      }),
      { seed, numRuns: 250 },
    );
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(50);
  });
});

describe("a port of a Compose file", () => {
  const yaml = file({ web: { image: "app:1", ports: ["8000:3000", "8001:4000", "8000:3000/udp"] } });

  it("stays closed if a route serves it, unless the program names it", () => {
    const web = { routes: [{ port }] };
    const { ways } = synthesize({ compose: { yaml, portCidrs: EVERYONE, services: { web } } });
    expect(ways.map((way) => `${way.protocol} ${way.port ?? way.kind}`)).toEqual([
      "tcp route",
      "tcp 8001",
      "udp 8000",
    ]);
    const publishedPorts = [{ port: 8000, taskPort: port, cidrs: OFFICE }];
    const named = { web: { routes: [{ port, password }], publishedPorts } };
    expect(openPorts({ compose: { yaml, portCidrs: EVERYONE, services: named } })).toEqual(["blog-web 8000"]);
  });

  it("stays closed if a route from labels serves it", () => {
    const web = { ...app("routers.a.rule=Host(`blog.lan`)"), ports: ["8000:3000"] };
    expect(openPorts({ compose: { yaml: file({ proxy: traefik(), web }), portCidrs: OFFICE } })).toEqual([]);
  });
});

describe("a service behind the file's own proxy", () => {
  const behind = (settings: string, services = {}, published = "80:80"): Program => ({
    compose: {
      yaml: file({
        nginx: {
          image: "nginx:1.27",
          ports: [published],
          volumes: ["./site.conf:/etc/nginx/conf.d/site.conf:ro"],
        },
        web: { image: "app:1", ports: ["8000:3000"] },
      }),
      files: { "site.conf": `server { location / { ${settings} proxy_pass http://web:3000; } }` },
      portCidrs: EVERYONE,
      services,
    },
  });
  const LOGIN = 'auth_basic "x";';

  it("has a way through it", () => {
    expect(synthesize(behind(LOGIN)).ways).toContainEqual({
      kind: "proxy",
      proxy: "blog-nginx",
      protocol: "tcp",
      port: 80,
      task: "blog-web",
      taskPort: port,
      ingress: [{ cidrs: EVERYONE }],
      guards: { hasUnreadRules: true },
    });
  });

  it("keeps its port closed if the proxy has a login or a route", () => {
    expect(openPorts(behind("auth_basic off;"))).toEqual(["blog-nginx 80", "blog-web 8000"]);
    expect(openPorts(behind(LOGIN))).toEqual(["blog-nginx 80"]);
    expect(openPorts(behind("", { nginx: { routes: [{ port: 80 }] } }))).toEqual([]);
  });

  it("is found behind a variable", () => {
    const program = behind(LOGIN);
    const files = { "site.conf": `server { ${LOGIN} set $up web; proxy_pass http://$up:3000; }` };
    expect(
      openPorts({ compose: { ...(program.compose as NonNullable<Program["compose"]>), files } }),
    ).toEqual(["blog-nginx 80"]);
  });

  it("gets no route without the proxy's login, although the proxy has no route", () => {
    expect(refusalOf(behind(LOGIN, { web: { routes: [{ port }] } }))).toContain("in the proxy blog-nginx");
  });

  it("is not reached by the proxy's port around the password of its route", () => {
    expect(openPorts(behind("", { web: { routes: [{ port }] } }, "8080:80"))).toEqual(["blog-nginx 8080"]);
    expect(openPorts(behind("", { web: { routes: [{ port, password }] } }, "8080:80"))).toEqual([]);
  });

  it("is not reached by another port of the proxy around a password", () => {
    const routes = [{ host, port: 80, password }, { port: 81 }];
    expect(refusalOf(behind("", { nginx: { routes } }))).toContain(
      "through blog-nginx without the login in the route blog.lan",
    );
  });

  it("is listed for the command traffic, which names the proxy", () => {
    expect(synthesize(behind("")).routing["blog-nginx"]?.upstreams).toEqual(["blog-web"]);
  });

  it.each<[string, TaskRoute, TaskRoute, string]>([
    ["", { password }, { host }, "without the login in the route *;"],
    ["", {}, { host, password }, "through blog-nginx without the login in the route blog.lan;"],
    [LOGIN, {}, { host }, "in the proxy blog-nginx; give blog.lan a 'password' or 'cidrs'"],
  ])("cannot be reached around a guard: %s %j %j", (settings, front, direct, text) => {
    const services = { nginx: { routes: [{ port: 80, ...front }] }, web: { routes: [{ port, ...direct }] } };
    expect(refusalOf(behind(settings, services))).toContain(text);
  });
});

describe("routes in the place of a proxy's settings", () => {
  const RULE = "routers.a.rule=Host(`blog.lan`)";
  const LOGIN = `basicauth.users=${escaped(USER)}`;
  const using = (middleware: string): string[] => [
    RULE,
    "routers.a.middlewares=m",
    `middlewares.m.${middleware}`,
  ];
  const labelled = (labels: string[], routes: TaskRoute[], flags: string[] = []): Program => ({
    compose: {
      yaml: file({ proxy: traefik(flags), web: { ...app(...labels), ports: ["8000:3000"] } }),
      portCidrs: OFFICE,
      services: { web: { routes: routes.map((one) => ({ port, ...one })) } },
    },
  });

  it.each<[string, TaskRoute]>([
    [LOGIN, { password }],
    ["forwardauth.address=http://login:9091", { password }],
    ["ipallowlist.sourcerange=203.0.113.0/24", { cidrs: OFFICE }],
    ["ratelimit.average=5", { rateLimits }],
    ["plugin.geoblock.countries=CH", { cidrs: OFFICE }],
  ])("are refused until they have the guard of %s, or give it up", (middleware, guard) => {
    const labels = using(middleware);
    expect(refusalOf(labelled(labels, [{}]))).toMatch(
      /in \S*routers\.a\.middlewares; .* bypasses: \["proxy"\]/,
    );
    expect(refusalOf(labelled(labels, [guard]))).toBe("");
    expect(refusalOf(labelled(labels, [{ bypasses: ["proxy"] }]))).toBe("");
  });

  it.each<[string, string[], ...string[]]>([
    [
      "the unknown middleware of a router whose entry point has TLS",
      [RULE, "routers.a.tls=true", "routers.b.rule=PathPrefix(`/admin`)", "routers.b.middlewares=sso@file"],
      "--entrypoints.websecure.http.tls=true",
    ],
    ["a middleware that is defined elsewhere", [RULE, "routers.a.middlewares=sso@file"]],
    ["a rule that cannot be read", ["routers.a.rule=Header(`a`, `b`)", ...using(LOGIN).slice(1)]],
    [
      "a login after an unknown middleware",
      [RULE, "routers.a.middlewares=e,m", "middlewares.e.errors.status=500", `middlewares.m.${LOGIN}`],
    ],
    [
      "the login of an entry point",
      [RULE, `middlewares.m.${LOGIN}`],
      "--entrypoints.web.http.middlewares=m@docker",
    ],
  ])("are refused for %s", (_, labels, ...flags) => {
    expect(refusalOf(labelled(labels, [{}], flags))).toContain('bypasses: ["proxy"]');
  });

  it("need a guard only where the proxy had one", () => {
    const labels = [
      RULE,
      "routers.b.rule=Host(`blog.lan`) && PathPrefix(`/admin`)",
      "routers.b.middlewares=m",
      `middlewares.m.${LOGIN}`,
    ];
    const admin = { path: "/admin", password };
    expect(refusalOf(labelled(labels, [{}, admin]))).toContain("with the path /admin and PathMatch.PREFIX");
    expect(refusalOf(labelled(labels, [{}, { ...admin, pathMatch: PathMatch.PREFIX }]))).toBe("");
    expect(refusalOf(labelled(using("compress=true"), [{}]))).toBe("");
    const upgrade = [
      RULE,
      "routers.a.middlewares=https@file",
      RULE.replace(".a.", ".b."),
      "routers.b.tls=true",
    ];
    expect(refusalOf(labelled(upgrade, [{}]))).toBe("");
  });

  it("leave the guarded port closed if there are none", () => {
    expect(openPorts(labelled(using(LOGIN), []))).toEqual([]);
    expect(openPorts(labelled([RULE], []))).toEqual(["blog-web 8000"]);
  });

  it("are refused for the guards of nginx-proxy", () => {
    const proxy = { image: "nginxproxy/nginx-proxy:1.6", ports: ["80:80"], volumes: [SOCKET] };
    const web = { ...app(), environment: { VIRTUAL_HOST: host, NETWORK_ACCESS: "internal" } };
    const program = (cidrs?: string[]): Program => ({
      compose: { yaml: file({ proxy, web }), services: { web: { routes: [{ port, cidrs }] } } },
    });
    expect(refusalOf(program())).toContain("without the networks in");
    expect(refusalOf(program(["192.168.1.0/24"]))).toBe("");
  });
});

describe("router.routeCidrs", () => {
  it("holds in staging before production has deployed it, and then follows production", () => {
    const { routing } = synthesize(
      { ...routed({ host: "staging.lan" }), router: { cidrs: EVERYONE, routeCidrs: OFFICE } },
      "staging",
    );
    const services = parseServices(`staging-web ${JSON.stringify(routing["staging-web"])}`);
    const networks = (defaultCidrs?: string[]) => orderedRoutes(services, { defaultCidrs })[0]?.cidrs;
    expect([networks(), networks(["192.0.2.9/32"])]).toEqual([OFFICE, ["192.0.2.9/32"]]);
  });

  it.each(["production", "staging"])("guards each route that names no networks, in %s", (environment) => {
    const routes = [
      { host: `a.${environment}.lan` },
      { host: `b.${environment}.lan`, port: 81, cidrs: EVERYONE },
    ];
    const { ways } = synthesize(
      { ...routed(...routes), router: { cidrs: EVERYONE, routeCidrs: OFFICE } },
      environment,
    );
    expect(ways.map((way) => admits(way, "192.0.2.9"))).toEqual([false, true]);
  });
});

describe("a task beside a private application", () => {
  const beside = (route: TaskRoute, router?: Program["router"]): string => {
    const services = { web: { routes: [{ host, port }] } };
    return refusalOf({
      ...routed(route),
      router,
      compose: { yaml: file({ web: app() }), routeCidrs: OFFICE, services },
    });
  };

  it("does not open to everyone unless its route says so", () => {
    expect(beside({})).toContain(
      "blog/web: 'routes' must name their networks beside an application with 'routeCidrs', got none for *",
    );
    expect(beside({ cidrs: EVERYONE })).toBe("");
    expect(beside({}, { cidrs: EVERYONE, routeCidrs: OFFICE })).toBe("");
    expect(beside({}, { cidrs: OFFICE })).toBe("");
  });
});

describe("a proxy of your own on ports 80 and 443", () => {
  it("is refused beside a route in another stack", () => {
    const program = testApp();
    const [home, other] = ["home", "other"].map((id) => new TerraformStack(program, id)) as [
      TerraformStack,
      TerraformStack,
    ];
    const cluster = hostCluster(home);
    const files = [
      writeProject({ "compose.yaml": file({ caddy: { image: "caddy:2.9", ports: ["80:80", "443:443"] } }) }),
    ];
    new MesosTask(other, "Wiki", {
      cluster: MesosCluster.fromCluster(other, "Mesos", cluster),
      taskName: "wiki",
      image: "app:1",
      routes: [{ port }],
    });
    withKnownImages(() => new ComposeApplication(home, "Blog", { cluster, files, portCidrs: EVERYONE }));
    expect(() => program.synth()).toThrow(
      `home/Blog/caddy: 'publishedPorts' and 'portCidrs' must not open port 80 on a cluster with routes, because no visitor would reach those, got the routes of the task "wiki"`,
    );
  });
});

test("a published port has the visitors of a load balancer in front of it", () => {
  const stack = testStack();
  const cluster = testCluster(stack, { router: { cidrs: [] } });
  new MesosTask(stack, "Web", {
    cluster,
    taskName: "web",
    image: "app:1",
    publishedPorts: [{ port, cidrs: ["10.0.0.0/16"] }],
  });
  new LoadBalancer(stack, "Balancer", { cluster, port, cidrs: EVERYONE });
  expect(TaskRegistry.of(cluster).exposure.ways.map((way) => admits(way, "192.0.2.9"))).toEqual([true]);
});
