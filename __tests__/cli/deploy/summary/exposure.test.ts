import { Fn, TerraformStack, TerraformVariable } from "cdktf";
import type { Template } from "../../../../client/stacks/template";
import {
  HostCluster,
  type HostClusterProps,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  type MesosTaskProps,
  RouteCertificate,
  type TaskRoute,
} from "../../../../lib";
import { testApp, testCluster } from "../../../support/stacks";
import { itemsOf, planFrom, planOf, summaryOf, synthesized, textOf, valuesOf } from "./plans";
import { TestMaster } from "./test-master";

const [OFFICE, ALL] = ["192.0.2.0/24", "0.0.0.0/0"];
const EVERYONE = "open to EVERYONE (0.0.0.0/0)";
const SITE = "route a.example.com to its port 80";
const ADMIN = { path: "/admin", password: "yes" };
const PORT = { port: 8000, taskPort: 80, cidrs: [ALL] };
const HOSTS = [{ host: "192.0.2.1" }];

type Tasks = Record<string, Partial<MesosTaskProps>>;
type Program = { tasks?: Tasks; open?: number } & Partial<HostClusterProps>;

function hostCluster(stack: TerraformStack, props: Partial<HostClusterProps>): HostCluster {
  const ssh = { privateKeyFile: "/keys/own" };
  return new HostCluster(stack, "Cluster", {
    clusterName: "demo",
    ssh,
    masters: HOSTS,
    agents: HOSTS,
    router: { cidrs: [ALL] },
    ...props,
  });
}

function program({ tasks = {}, open, ...props }: Program): Template {
  return synthesized((stack) => {
    const cluster = hostCluster(stack, props);
    const password = new TerraformVariable(stack, "password", { ephemeral: true } as object).stringValue;
    if (open !== undefined) cluster.allowToAgents("Own", open, [ALL], "a test");
    for (const [taskName, { routes, ...more }] of Object.entries(tasks))
      new MesosTask(stack, taskName, {
        cluster,
        taskName,
        image: "any:1",
        routes: routes?.map((route) => ({ ...route, password: route.password && password })),
        ...more,
      });
  });
}

const route = (more: Partial<TaskRoute> = {}) => ({
  port: 80,
  host: "a.example.com",
  certificate: RouteCertificate.none(),
  ...more,
});
const web = (...routes: Partial<TaskRoute>[]): Tasks => ({ web: { routes: routes.map(route) } });
const db = (...cidrs: string[]): Tasks => ({
  db: { publishedPorts: [{ port: 15432, taskPort: 5432, cidrs }] },
});
const exposure = (before: Program, after: Program) =>
  itemsOf(planOf(program(before), program(after)), "exposure");

test("a new task beside the private routes of a public router is open to EVERYONE", () => {
  const closed = { shop: { routes: [route({ host: "shop.example.com", cidrs: [OFFICE] })] } };
  const plan = planOf(program({ tasks: closed }), program({ tasks: { ...closed, ...web({}) } }));

  expect(textOf(plan).match(/Exposure.*/g)).toEqual([
    expect.stringMatching(
      /^Exposure +open +web +route a.example.com to its port 80: open to EVERYONE \(0.0.0.0\/0\)$/,
    ),
  ]);
});

test("a first deploy lists all ways, those of EVERYONE first", () => {
  const first = program({
    router: { cidrs: [ALL], routeCidrs: [OFFICE] },
    tasks: { ...web({}), ...db(ALL) },
  });

  expect(itemsOf(planOf(undefined, first), "exposure")).toEqual([
    `add db: published port tcp 15432 to its port 5432: ${EVERYONE}`,
    `add all stacks: ports 80 and 443 of the routers: ${EVERYONE}`,
    `add web: ${SITE}: open to ${OFFICE}`,
    `add all stacks: default for routes without cidrs: open to ${OFFICE}`,
  ]);
});

test.each<[string, Program, Program, string[]]>([
  [
    "a route loses its networks",
    { tasks: web({ cidrs: [OFFICE] }) },
    { tasks: web({}) },
    [`change web: ${SITE}: ${EVERYONE}; was open to ${OFFICE}`],
  ],
  [
    "a route loses its password",
    { tasks: web({ password: "yes" }) },
    { tasks: web({}) },
    [`change web: ${SITE}: ${EVERYONE}, NO LONGER with a password; was ${EVERYONE}, with a password`],
  ],
  [
    "a route loses its limit",
    { tasks: web({ rateLimits: [{ requests: 5, periodSec: 60 }] }) },
    { tasks: web({}) },
    [`change web: ${SITE}: ${EVERYONE}; was ${EVERYONE}, with a rate limit`],
  ],
  [
    "router.routeCidrs goes",
    { router: { cidrs: [ALL], routeCidrs: [OFFICE] }, tasks: web({}) },
    { tasks: web({}) },
    [
      `change web: ${SITE}: ${EVERYONE}; was open to ${OFFICE}`,
      `change all stacks: default for routes without cidrs: ${EVERYONE}; was open to ${OFFICE}; routes that other stacks deployed with those networks keep them until their next deploy`,
    ],
  ],
  [
    "router.cidrs gets wider, which a private route does not follow",
    { router: { cidrs: [OFFICE] }, tasks: web({ cidrs: [OFFICE] }) },
    { tasks: web({ cidrs: [OFFICE] }) },
    ["ports 80 and 443 of the routers", "default for routes without cidrs"].map(
      (way) => `change all stacks: ${way}: ${EVERYONE}; was open to ${OFFICE}`,
    ),
  ],
  [
    "router.cidrs gets IPv6",
    { tasks: web({}) },
    { router: { cidrs: [ALL, "::/0"] }, tasks: web({}) },
    [
      `web: ${SITE}`,
      "all stacks: ports 80 and 443 of the routers",
      "all stacks: default for routes without cidrs",
    ].map((way) => `change ${way}: open to EVERYONE (0.0.0.0/0, ::/0); was ${EVERYONE}`),
  ],
  [
    "the firewall opens a host port",
    { tasks: { db: { hostPorts: [9000] } } },
    { tasks: { db: { hostPorts: [9000] } }, open: 9000 },
    [`add db: host port tcp 9000: ${EVERYONE}`, `add all stacks: host port tcp 9000: ${EVERYONE}`],
  ],
  [
    "the firewall goes",
    { router: undefined, tasks: { db: { hostPorts: [9000] } } },
    { router: undefined, tasks: { db: { hostPorts: [9000] } }, firewall: false },
    ["db: host port tcp 9000", "all stacks: each host port"].map(
      (way) => `add ${way}: open to EVERYONE (0.0.0.0/0, ::/0) unless your own firewall closes it`,
    ),
  ],
  [
    "two halves make everyone",
    { tasks: db(OFFICE) },
    { tasks: db("128.0.0.0/1", "0.0.0.0/1") },
    [
      `change db: published port tcp 15432 to its port 5432: open to EVERYONE (0.0.0.0/1, 128.0.0.0/1); was open to ${OFFICE}`,
    ],
  ],
  [
    "a port closes",
    { tasks: db(ALL) },
    { tasks: { db: {} } },
    [`remove db: published port tcp 15432 to its port 5432; was ${EVERYONE}`],
  ],
  [
    "a path comes before a private one",
    { tasks: web({ path: "/admin", cidrs: [OFFICE] }) },
    { tasks: web({ path: "/new" }, { path: "/admin", cidrs: [OFFICE] }) },
    [`add web: route a.example.com/new to its port 80: ${EVERYONE}`],
  ],
  [
    "a port bypasses the guards of a route",
    { tasks: web({ password: "yes", cidrs: [OFFICE] }) },
    { tasks: { web: { routes: [route({ password: "yes", cidrs: [OFFICE] })], publishedPorts: [PORT] } } },
    [
      `add web: published port tcp 8000 to its port 80: ${EVERYONE}, without the password and networks of its route`,
    ],
  ],
  [
    "a guarded path goes, and only the state is known",
    { tasks: web({}, ADMIN) },
    { tasks: web({}) },
    [
      `change web: ${SITE}: ${EVERYONE}; was ${EVERYONE}, except a.example.com/(hidden 84) (has a password)`,
      `remove web: route a.example.com/(hidden 84) to its port 80; was ${EVERYONE}, with a password`,
    ],
  ],
  [
    "a path changes, which the state hides",
    { tasks: web({ path: "/a/b" }) },
    { tasks: web({ path: "/a" }) },
    [
      `add web: route a.example.com/a to its port 80: ${EVERYONE}`,
      `remove web: route a.example.com/(hidden 66) to its port 80; was ${EVERYONE}`,
    ],
  ],
  [
    "networks change their order",
    { tasks: db(OFFICE, "10.0.0.0/8") },
    { tasks: db("10.0.0.0/8", OFFICE) },
    [],
  ],
  [
    "only an image changes",
    { tasks: web({}) },
    { tasks: { web: { routes: [route()], image: "any:2" } } },
    [],
  ],
  ["a service goes", { tasks: web({}) }, {}, []],
])("%s", (_, before, after, items) => {
  expect(exposure(before, after)).toEqual(items);
});

describe("with the masters' declarations", () => {
  const planned = async (before: Tasks, after: Tasks, isRecorded = false) => {
    const master = await TestMaster.with(program({ tasks: before }));
    for (const [name, { routes = [] }] of Object.entries(before))
      master.serve(name, {
        routes: routes.map(({ host, path = "", port, cidrs, password }) => ({
          host,
          path,
          port,
          cidrs,
          login: password,
        })),
      });
    const answers = await master.answers();
    const declared = program({ tasks: after });
    const record = [...valuesOf(declared, 0, {})].filter(
      ([address]) => isRecorded && /Exposure/.test(address),
    );
    const state = new Map([...valuesOf(program({ tasks: before }), 0, {}), ...record]);
    return { ...planFrom(state, declared, {}), answers };
  };
  const GAIN = "NOW ALSO for a.example.com/admin WITHOUT a password";
  const WAS = `was ${EVERYONE}, except a.example.com/admin (has a password)`;
  const CLOSED = `remove web: route a.example.com/admin to its port 80; was ${EVERYONE}, with a password`;

  test("a shorter route takes over a guarded path, also after an interrupted deploy", async () => {
    const items = async (isRecorded?: boolean) =>
      itemsOf(await planned(web({}, ADMIN), web({}), isRecorded), "exposure");

    expect(await items()).toEqual([`change web: ${SITE}: ${EVERYONE}, ${GAIN}; ${WAS}`, CLOSED]);
    expect(await items(true)).toEqual([`change web: ${SITE}: ${EVERYONE}, ${GAIN}`]);
  });

  test("the loss of a password is named again after an interrupted deploy", async () => {
    expect(itemsOf(await planned(web({ password: "yes" }), web({}), true), "exposure")).toEqual([
      `change web: ${SITE}: ${EVERYONE}, NO LONGER with a password`,
    ]);
  });

  test("a password that a failed deploy has dropped still counts as live", async () => {
    const [live, declared] = [web({ password: "yes" }), web({ cidrs: [OFFICE] })];
    const { answers } = await planned(live, declared);
    const plan = planOf(program({ tasks: web({}) }), program({ tasks: declared }));

    expect(itemsOf({ ...plan, answers }, "exposure")).toEqual([
      `change web: ${SITE}: open to ${OFFICE}, NO LONGER with a password`,
    ]);
  });

  test("a mistyped path is a new route, and leaves the old one unguarded", async () => {
    expect(itemsOf(await planned(web({}, ADMIN), web({}, { ...ADMIN, path: "/admn" })), "exposure")).toEqual([
      `change web: ${SITE}: ${EVERYONE}, except a.example.com/admn (has a password), ${GAIN}; ${WAS}`,
      `add web: route a.example.com/admn to its port 80: ${EVERYONE}, with a password`,
      CLOSED,
    ]);
  });

  test("nothing opens if the next route has the guard too", async () => {
    const plan = await planned(web({}, ADMIN, { ...ADMIN, path: "/admin/x" }), web({}, ADMIN));

    expect(itemsOf(plan, "exposure")).toEqual([expect.stringMatching(/^remove web: route \S+admin.x /)]);
  });

  test.each(["*.example.com", undefined])("the host %s takes over that of a removed task", async (host) => {
    const tool = { routes: [route({ cidrs: [OFFICE] })] };

    expect(itemsOf(await planned({ ...web({ host }), tool }, web({ host })), "exposure")).toEqual([
      `change web: route ${host ?? "*"} to its port 80: ${EVERYONE}, NOW ALSO for a.example.com WITHOUT its own networks; ` +
        `was ${EVERYONE}, except a.example.com (has its own networks)`,
    ]);
  });

  test("a restart for a published port names it", async () => {
    const plan = await planned(web({}), { web: { routes: [route()], publishedPorts: [PORT] } });

    expect(itemsOf(plan, "services")).toEqual([
      expect.stringContaining("adds publishing of its port tcp 80"),
    ]);
  });
});

test("a long list of networks is cut, but each change of it shows", () => {
  const many = (last: number) => [
    ...Array.from({ length: 20 }, (_, index) => `10.0.${10 + index}.0/24`),
    `10.1.${last}.0/24`,
  ];

  expect(exposure({ tasks: db(...many(1)) }, { tasks: db(...many(2)) })).toEqual([
    expect.stringMatching(/^change db: [^;]+ 10.0.17.0\/24 and 13 more with the checksum \w{8}; was /),
  ]);
});

test("the state has no path", () => {
  const state = valuesOf(program({ tasks: web({ path: "/hook-4711" }, { path: "/other" }) }), 0, {});
  const [, record] = [...state].find(([address]) => address.includes("Exposure")) ?? [];

  expect(record?.triggers_replace).toMatchObject({
    "web: route a.example.com/(hidden c3) to its port 80": EVERYONE,
    "web: route a.example.com/(hidden bf) to its port 80": EVERYONE,
  });
  expect(JSON.stringify([...state])).not.toContain("hook-4711");
});

test("a destroy lists nothing", () => {
  const live = program({ tasks: web({}) });

  expect(summaryOf({ ...planOf(live, undefined), template: live }).exposure).toEqual([]);
});

test("after a deploy that has failed before a service started, its ways are listed again", () => {
  const declared = program({ tasks: web({}) });
  const state = new Map([...valuesOf(declared, 0, {})].filter(([address]) => !/web/.test(address)));

  expect(itemsOf(planFrom(state, declared, {}), "exposure")).toEqual([`add web: ${SITE}: ${EVERYONE}`]);
});

test("in a state of an earlier release, only edits open a way, and each port that closes is named", () => {
  const port = { publishedPorts: [{ port: 8000, taskPort: 81, cidrs: [ALL] }] };
  const old = valuesOf(program({ tasks: { web: { routes: [route()], ...port }, ...db(ALL) } }), 0, {});
  const state = new Map([...old].filter(([address]) => !address.includes("Exposure")));
  const declared = program({ tasks: { ...web({}, { host: "b.example.com" }), ...db(ALL) } });

  expect(itemsOf(planFrom(state, declared, {}), "exposure")).toEqual([
    `add web: route b.example.com to its port 80: ${EVERYONE}`,
    "remove web: published port tcp 8000 to its port 81; was open",
  ]);
});

test("a way through a proxy follows the route to that proxy, also in a state of an earlier release", () => {
  const proxied = (cidrs?: string[]) =>
    synthesized((stack) => {
      const cluster = hostCluster(stack, {});
      const common = { cluster, image: "any:1" };
      new MesosTask(stack, "Proxy", { ...common, taskName: "nginx", routes: [route({ cidrs })] });
      new MesosTask(stack, "Api", { ...common, taskName: "api", ports: [3000] });
      const proxy = { upstreams: [{ task: "api", port: 3000 }], guards: {} };
      cluster._registry.exposure.services.set("nginx", {
        proxy,
        hasRoutesFromLabels: false,
        formerRules: [],
      });
    });
  const state = valuesOf(proxied([OFFICE]), 0, {});
  const old = new Map([...state].filter(([address]) => !address.includes("Exposure")));
  const line = `change api: route a.example.com through the proxy nginx to its port 3000: ${EVERYONE}`;

  expect(itemsOf(planFrom(state, proxied(), {}), "exposure")).toContain(`${line}; was open to ${OFFICE}`);
  expect(itemsOf(planFrom(old, proxied(), {}), "exposure")).toContain(line);
});

test("a new load balancer opens the routes", () => {
  const onAws = (isBalanced: boolean) =>
    synthesized((stack) => {
      const cluster = testCluster(stack, { router: { cidrs: [] } });
      new MesosTask(stack, "Web", { cluster, taskName: "web", image: "any:1", routes: [route()] });
      if (isBalanced) new LoadBalancer(stack, "Front", { cluster, port: 80, cidrs: [ALL] });
    });

  expect(itemsOf(planOf(onAws(false), onAws(true)), "exposure")[0]).toBe(
    `add web: ${SITE}: ${EVERYONE} through a load balancer`,
  );
});

test.each<[string, (stack: TerraformStack) => HostClusterProps["router"], string]>([
  ["private", () => ({ cidrs: [ALL], routeCidrs: [OFFICE] }), `open to ${OFFICE}`],
  ["public", () => ({ cidrs: [ALL] }), EVERYONE],
  [
    "open to a variable",
    (stack) => ({ cidrs: [Fn.element(new TerraformVariable(stack, "nets", {}).listValue, 0)] }),
    "open to networks that another stack sets (maybe EVERYONE)",
  ],
])("the plan of staging knows a cluster that is %s", (_, router, visitors) => {
  const app = testApp();
  const [home, staging] = [new TerraformStack(app, "home"), new TerraformStack(app, "staging")];
  const cluster = MesosCluster.fromCluster(staging, "Cluster", hostCluster(home, { router: router(home) }));
  new MesosTask(staging, "Web", { cluster, taskName: "web", image: "any:1", routes: [route()] });

  expect(
    itemsOf(planOf(undefined, JSON.parse(JSON.stringify(staging.toTerraform())) as Template), "exposure"),
  ).toEqual([`add web: ${SITE}: ${visitors}`]);
});

test("a plan for many services is short, and still shows EVERYONE", () => {
  const names = Array.from({ length: 30 }, (_, index) => `web-${index}`);
  const tasks = Object.fromEntries(
    names.map((name) => [
      name,
      {
        cpus: 0.01,
        routes: [route({ host: `${name}.example.com`, cidrs: name === "web-29" ? undefined : [OFFICE] })],
      },
    ]),
  );
  const lines = textOf(planOf(program({}), program({ tasks })))
    .split("\n")
    .filter((line) => / open /.test(line));

  expect([lines.length, lines[0], lines.at(-1)]).toEqual([
    21,
    expect.stringMatching(/web-29 .* EVERYONE/),
    expect.stringMatching(/10 more$/),
  ]);
});
