import { Fn, TerraformStack, TerraformVariable, Testing } from "cdktf";

import {
  HealthCheck,
  HostCluster,
  type IMesosCluster,
  LoadBalancer,
  MachineImage,
  MesosTask,
  type MesosTaskProps,
  RouteCertificate,
  RouteProtocol,
  type RouterOptions,
  type TaskRoute,
} from "../../lib";
import { provisionerInput } from "../../client/stacks/template";
import { definitionsOf, routesOf } from "../support/connecting";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block, configurationOf } from "../support/template";

const EVERYBODY = { cidrs: ["0.0.0.0/0"] };
const OFFICE = { cidrs: ["192.0.2.0/24"] };
const CHAIN = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

function variable(stack: TerraformStack, name: string): TerraformVariable {
  return new TerraformVariable(stack, name, { type: "string", sensitive: true });
}

function hosts(stack: TerraformStack, router?: RouterOptions): HostCluster {
  return new HostCluster(stack, "Cluster", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "192.168.1.12" }, { host: "192.168.1.13" }],
    ssh: { privateKeyFile: "~/.ssh/home" },
    router,
  });
}

function addTask(cluster: IMesosCluster, props: Partial<MesosTaskProps>, taskName = "web"): void {
  const stack = cluster.node.scope as TerraformStack;
  new MesosTask(stack, taskName, { cluster, taskName, image: "nginx:1", ports: [80], ...props });
}

/** The resources whose logical ids begin in some way, by the rest of the id without its hash. */
function partsOf(stack: TerraformStack, prefix: string): Record<string, Block> {
  const parts = allResources(stack).filter(({ id }) => id.startsWith(prefix));
  return Object.fromEntries(parts.map(({ id, block }) => [id.slice(prefix.length, -9), block]));
}

/** The files that a resource uploads, by their extension or name. */
function uploadsOf({ provisioner }: Block): Record<string, string> {
  const files = (provisioner as Block[]).flatMap(({ file }) => (file?.content === undefined ? [] : [file]));
  const json = definitionsOf({ provisioner });
  const routes = routesOf({ provisioner });
  const secrets = provisionerInput({ provisioner }, "stage-secrets")?.secrets;
  return Object.fromEntries([
    ...(secrets ? [["secrets", JSON.stringify(secrets)]] : []),
    ...(routes ? [["routes", routes]] : []),
    ...files.map(({ destination, content }) => [destination.replace(/^.*\/(?:web\..*\.)?/, ""), content]),
    ...(json === "" ? [] : [["json", json]]),
  ]);
}

/** The resource of a task on an existing cluster, its uploads, and what Mesos gets. */
function deployed(props: Partial<MesosTaskProps>) {
  const stack = testStack();
  addTask(importedCluster(stack), props);
  const resource = partsOf(stack, "web_")[""];
  const uploads = uploadsOf(resource);
  return { triggers: resource.triggers, uploads, info: JSON.parse(uploads.json?.split("\n")[0] as string) };
}

describe("the routes of a task", () => {
  it.each<[Partial<MesosTaskProps>, string, number[], object | undefined]>([
    [{ routes: [{}] }, "5 80", [80], { type: "TCP", tcp: { port: 80 } }],
    [
      {
        drainSec: 30,
        routes: [
          { port: 3000, healthPath: "/health" },
          { path: "/api", port: 900 },
        ],
      },
      "30 900,3000",
      [80, 900, 3000],
      { type: "HTTP", http: { port: 3000, path: "/health" } },
    ],
    [{ routes: [{}], healthCheck: HealthCheck.command("true") }, "5 80", [80], { type: "COMMAND" }],
    [{ routes: [{ redirectTo: "https://example.com" }] }, "5 0", [80], undefined],
  ])("give Mesos a label, ports and a health check: %j", (props, label, ports, check) => {
    const { info } = deployed(props);

    expect(info.labels.labels).toContainEqual({ key: "cdktf-mesos:routes", value: label });
    expect(info.discovery.ports.ports.map(({ number }: Block) => number)).toEqual(ports);
    expect({ check: info.health_check }).toMatchObject({ check });
  });

  it("reach the masters in the form that the routers compare", () => {
    const routes = [
      { host: "Notes.Example.com", path: "/api/", ...OFFICE, unavailablePage: "<p>${soon}</p>" },
      { host: "notes.lan", redirectTo: "https://example.com/", certificate: RouteCertificate.none() },
    ];

    expect(JSON.parse(deployed({ replicas: 2, routes }).uploads.routes as string)).toEqual({
      copies: 2,
      routes: [
        {
          host: "notes.example.com",
          path: "/api",
          port: 80,
          ...OFFICE,
          page: "<p>${soon}</p>",
          certificate: "automatic",
          isPublic: true,
        },
        {
          host: "notes.lan",
          path: "",
          redirectTo: "https://example.com",
          certificate: "none",
          isPublic: false,
        },
      ],
    });
  });

  it("change without a new definition", () => {
    const before = deployed({ routes: [{ host: "a.example.com" }] });
    const after = deployed({
      routes: [
        { host: "b.example.com", ...OFFICE },
        { path: "/b", ...OFFICE },
      ],
    });

    expect(after.uploads.json).toBe(before.uploads.json);
    expect(after.triggers.spec).not.toBe(before.triggers.spec);
    expect({ ...after.triggers, spec: "" }).toEqual({ ...before.triggers, spec: "" });
  });

  it("leave no trace in a task without any", () => {
    const task = deployed({ routes: [], drainSec: 30 });

    expect(task).toEqual(deployed({}));
    expect(JSON.stringify(task)).not.toContain("route");
  });

  it("upload passwords and keys, and those of the routers, without storing them", () => {
    const stack = testStack();
    const [password, key, token] = ["password", "key", "token"].map(
      (name) => variable(stack, name).stringValue,
    );
    const dns = { dnsProvider: "desec", dnsEnvironment: { DESEC_TOKEN: token as string } };
    const certificate = RouteCertificate.own(CHAIN, key as string);
    addTask(hosts(stack, { ...OFFICE, ...dns }), {
      routes: [{ host: "example.com", password, certificate }],
    });
    const secrets = (value: unknown) => JSON.stringify(value).match(/var\.(?:password|key|token)\b/g) ?? [];
    const places = allResources(stack).flatMap(({ id, block }) =>
      Object.entries({ ...block, provisioner: "", ...(block.provisioner && uploadsOf(block)) }).flatMap(
        ([place, value]) => secrets(value).map((name) => `${name} in ${place} of ${id.slice(0, -9)}`),
      ),
    );

    expect([...new Set(places)].sort()).toEqual([
      "var.key in secrets of web",
      "var.password in secrets of web",
      "var.token in secrets.json of Cluster_Routers_Master1",
    ]);
    expect(secrets(configurationOf(stack))).toHaveLength(places.length);
  });

  const secret = Fn.lower("token");
  const own = (chain: string, key = secret) => ({
    host: "a.com",
    certificate: RouteCertificate.own(chain, key),
  });

  it.each<[string, TaskRoute | TaskRoute[], Partial<MesosTaskProps>?]>([
    ["'routes' must be at most 100, got 101", Array.from({ length: 101 }, () => ({}))],
    [`'routes[0].pasword' is not a property`, { pasword: "x" } as TaskRoute],
    [
      `'routes' must be unique on the cluster, got "a.com/b"`,
      [
        { host: "a.com", path: "/b" },
        { host: "A.com", path: "/b/" },
      ],
    ],
    [`'routes.host' must be a name like "notes.example.com"`, { host: "a.com:80" }],
    ["'routes.host' must be known at synth, got a token", { host: secret }],
    [`'routes.path' must be a path like "/api"`, { path: "/a/../b" }],
    [`'routes.path' must be a path like "/api"`, { path: "/.well-known/cdktf-mesos/health" }],
    ["'routes.port' must be a whole number from 1 to 65535, got 0", { port: 0 }],
    ["'routes.port' must be given unless 'ports' has exactly one, got none for *", {}, { ports: [80, 81] }],
    [`'routes.healthPath' must be a path like "/health"`, { healthPath: "health" }],
    [
      "'routes.healthPath' must be the same as 'healthCheck'",
      { healthPath: "/a" },
      { healthCheck: HealthCheck.tcp(80) },
    ],
    [
      "'routes.healthPath' must be the same as that of the other routes",
      [{ healthPath: "/a" }, { path: "/b", healthPath: "/b" }],
    ],
    [`'routes.redirectTo' must be a URL like "https://example.com"`, { redirectTo: "https://a.com/?b" }],
    ["'routes.redirectTo' must lead away from a.com", { host: "a.com", redirectTo: "https://A.com/" }],
    ["'routes.port' must not be given with 'redirectTo'", { port: 80, redirectTo: "https://a.com" }],
    ["'routes.cidrs' must hold a network, got []", { cidrs: [] }],
    [`'routes.cidrs' must hold networks like "203.0.113.7/32", got "all"`, { cidrs: ["all"] }],
    [
      `'routes.cidrs' must hold networks like "2001:db8:1::/48", got "2001:db8::1/6"`,
      { cidrs: ["::/0", "2001:db8::1/6"] },
    ],
    ["'routes.cidrs' must be at most 1000, got 1001", { cidrs: Array(1001).fill("10.0.0.0/8") }],
    ["'routes.cidrs' must be a list known at synth", { cidrs: variable(testStack(), "list").listValue }],
    ["'routes.password' must be a Terraform value, got a literal string", { password: "secret" }],
    [`'routes.user' must come with 'password', got "me" alone`, { user: "me" }],
    ["'routes.user' must be at most 64 printable ASCII characters", { user: "a:b", password: secret }],
    ["'routes.unavailablePage' must have 1 to 12000 bytes, got 12002", { unavailablePage: "é".repeat(6001) }],
    ["'routes.unavailablePage' must be text without NUL characters", { unavailablePage: "\0" }],
    ["'routes.password' must be a string, got an object", { password: {} as never }],
    ["'routes.unavailablePage' must be the page itself", { unavailablePage: "./503.html" }],
    ["'routes.rateLimits' must be at most 3, got 4", { rateLimits: Array(4).fill({ requests: 1 }) }],
    ["'routes.rateLimits.requests' must be a whole number from 1", { rateLimits: [{ requests: 0 }] }],
    [
      "'routes.rateLimits.periodSec' must be a whole number from 1",
      { rateLimits: [{ requests: 1, periodSec: 0.5 }] },
    ],
    [
      "'routes.rateLimits.path' must be within the route */api",
      { path: "/api", rateLimits: [{ requests: 1, path: "/apis" }] },
    ],
    ["'routes.rateLimits.methods' must hold a method", { rateLimits: [{ requests: 1, methods: [] }] }],
    [
      "'routes.rateLimits.methods' must be methods in capitals",
      { rateLimits: [{ requests: 1, methods: ["post"] }] },
    ],
    ["'routes.protocol' must be", { protocol: "grpc" as never }],
    [
      "'routes.healthPath' must not be given with RouteProtocol.HTTP2",
      { protocol: RouteProtocol.HTTP2, healthPath: "/" },
    ],
    ["'routes.responseTimeoutSec' must be a whole number from 1 to 3600", { responseTimeoutSec: 3601 }],
    ["'routes.certificate' must be made by RouteCertificate", { certificate: "none" as never }],
    ["'routes.certificate' must come with 'host'", { certificate: RouteCertificate.automatic() }],
    [
      "'routes.certificate' must be the same for all routes of a.com",
      [own(CHAIN), { host: "a.com", path: "/b" }],
    ],
    ["'routes.certificate.chain' must hold certificates in PEM and no key", own("cert.pem")],
    [
      "'routes.certificate.chain' must hold certificates in PEM and no key",
      own(`${CHAIN}-----BEGIN PRIVATE KEY`),
    ],
    ["'routes.certificate.privateKey' must be a Terraform value", own(CHAIN, "key")],
    ["'hostPorts' must not be given with 'routes', got [31080]", {}, { hostPorts: [31080] }],
    ["'drainSec' must be a whole number from 0 to 120, got 121", {}, { drainSec: 121 }],
  ])("fail: %s", (...[message, routes, props]) => {
    expect(() => deployed({ routes: [routes].flat(), ...props })).toThrow(`test/web: ${message}`);
  });

  it("may share a certificate from a variable", () => {
    const stack = testStack();
    const [chain, key] = [variable(stack, "chain"), variable(stack, "key")];
    const routes = ["/a", "/b"].map((path) => ({ ...own(chain.stringValue, key.stringValue), path }));
    addTask(importedCluster(stack), { routes });

    expect(partsOf(stack, "web_")[""].triggers["spec.routing.routes.0.chain"]).toBe("${var.chain}");
  });

  const [WEB, RIVAL] = [{ routes: [{}] }, { hostPorts: [80] }];

  it.each<[string, RouterOptions | undefined, ...Partial<MesosTaskProps>[]]>([
    ["'routes' must be on a cluster with 'router', got one without", undefined, WEB],
    [`'routes' must be unique on the cluster, got "*", which the task "t0" has already`, OFFICE, WEB, WEB],
    [`'hostPorts' must not have 80 or 443 on a cluster with 'routes', got the task "t1"`, OFFICE, WEB, RIVAL],
    [`'hostPorts' must not have 80 or 443 on a cluster with 'routes', got the task "t0"`, OFFICE, RIVAL, WEB],
  ])("must fit the cluster: %s", (message, router, ...tasks) => {
    const cluster = hosts(testStack(), router);

    expect(() => tasks.forEach((props, index) => addTask(cluster, props, `t${index}`))).toThrow(message);
  });

  it.each<[RouterOptions, TaskRoute, string]>([
    [EVERYBODY, { host: "a.com" }, ""],
    [EVERYBODY, { host: "*.a.com" }, "which is a wildcard"],
    [OFFICE, { host: "a.com" }, "but 'router.cidrs' closes port 80 to Let's Encrypt"],
    [OFFICE, { host: "a.lan" }, ""],
    [OFFICE, { host: "a.com", certificate: RouteCertificate.none() }, ""],
    [{ ...OFFICE, dnsProvider: "route53" }, { host: "*.a.com" }, ""],
    [{ ...OFFICE, acmeServer: "https://ca.lan/directory" }, { host: "a.lan" }, ""],
  ])("need a certificate that can be ordered: %j, %j", (router, route, why) => {
    const cluster = hosts(testStack(), router);
    addTask(cluster, { routes: [route] });
    const start = `test/web: 'routes.host' must be a name for which a certificate can be ordered, got "${route.host}"`;

    expect(cluster.node.validate()).toEqual(why === "" ? [] : [expect.stringContaining(`${start}, ${why};`)]);
  });

  it.each([
    [
      "a.com",
      `Let's Encrypt; add "0.0.0.0/0" to it (the route's own 'cidrs' can keep the site private), or set `,
    ],
    ["*.a.com", "wildcard; set 'router.dnsProvider'"],
  ])("suggest opening the routers only if that gets %s a certificate", (host, fix) => {
    const cluster = hosts(testStack(), OFFICE);
    addTask(cluster, { routes: [{ host }] });

    expect(cluster.node.validate()).toEqual([expect.stringContaining(fix)]);
  });

  it("get a certificate for a route that only some networks may use", () => {
    const cluster = hosts(testStack(), EVERYBODY);
    addTask(cluster, { routes: [{ host: "a.com", cidrs: OFFICE.cidrs }] });

    expect(cluster.node.validate()).toEqual([]);
  });

  const docs = { host: "a.lan", path: "/docs", redirectTo: "https://a.lan/docs/v2" };

  it.each<[TaskRoute[], string[]]>([
    [[docs], ["a.lan/docs"]],
    [[docs, { host: "a.lan", path: "/docs/v2" }], []],
    [[{ ...docs, redirectTo: "https://a.lan/manual" }], []],
    [[{ ...docs, redirectTo: "https://a.lan:8443/docs" }], []],
    [[{ host: "*.a.lan", redirectTo: "https://www.a.lan" }], []],
    [
      [
        { host: "a.lan", redirectTo: "https://B.lan" },
        { host: "b.lan", redirectTo: "http://a.lan:80" },
      ],
      ["a.lan, b.lan", "b.lan, a.lan"],
    ],
  ])("must not redirect for ever: %j", (routes, loops) => {
    const cluster = importedCluster(testStack());
    routes.forEach((route, index) => addTask(cluster, { routes: [route] }, `t${index}`));

    const problems = cluster.node.findAll().flatMap(({ node }) => node.validate());
    expect(problems).toEqual(loops.map((loop) => expect.stringContaining(`leads back to ${loop};`)));
  });

  it("may redirect to a route of another stack", () => {
    const stack = testStack();
    const cluster = importedCluster(stack);
    addTask(cluster, { routes: [docs] });
    addTask(importedCluster(new TerraformStack(stack.node.root, "other")), {
      routes: [{ host: "a.lan", path: "/docs/v2" }],
    });

    expect(cluster.node.findAll().flatMap(({ node }) => node.validate())).toEqual([]);
  });

  it("cannot have HTTP/2 behind a load balancer that sends HTTP/1.1", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: OFFICE });
    addTask(cluster, { routes: [{ protocol: RouteProtocol.HTTP2 }] });
    expect(cluster.node.validate()).toEqual([]);
    new LoadBalancer(stack, "Balancer", { cluster, port: 80, ...OFFICE });

    expect(cluster.node.validate()).toEqual([expect.stringContaining("use a NetworkLoadBalancer")]);
  });

  it("need no certificate behind a load balancer that ends HTTPS", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: OFFICE });
    addTask(cluster, { routes: [{ host: "*.a.com" }] });
    new LoadBalancer(stack, "Balancer", { cluster, port: 80, ...OFFICE });

    expect(cluster.node.validate()).toEqual([]);
  });
});

describe("the routers of a cluster", () => {
  it("install nothing and open nothing without the option", () => {
    const stack = testStack();
    addTask(testCluster(stack, { agentCount: 1 }), {});

    expect(allResources(stack).filter(({ id }) => /Route[rs]/.test(id))).toMatchObject([
      { id: expect.stringContaining("Cluster_Routers_Removal_"), block: { for_each: {} } },
    ]);
  });

  it("are on masters and all agents but those that AWS scales, before a task with routes", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: OFFICE });
    cluster.addAgentGroup("Big", { agentType: "m7i.large" });
    cluster.addScalingGroup("Burst", { agentType: "m7i.large", maxCount: 2 });
    addTask(cluster, { routes: [{}] });
    addTask(cluster, {}, "other");
    const { Removal: removal, ...routers } = partsOf(stack, "Cluster_Routers_");
    const waitsFor = (task: string) =>
      partsOf(stack, `${task}_`)[""].depends_on.filter((one: string) => one.includes("_Routers_"));

    expect(Object.keys(routers).sort()).toEqual(["Agent-1", "Agent-Big-1", "Master1"]);
    expect(Object.keys(removal.for_each).sort()).toEqual(Object.keys(routers).sort());
    expect(removal.depends_on).toContainEqual(expect.stringContaining("_RoutesMastersFromGroup_"));
    expect(JSON.parse(routers.Master1.triggers.settings).scaledGroups).toEqual([
      expect.stringContaining("Burst"),
    ]);
    expect([waitsFor("web").length, waitsFor("other").length]).toEqual([3, 0]);
  });

  it("are installed on hosts, and their ports opened, only after the ports of all agents were checked", () => {
    const stack = testStack();
    hosts(stack, OFFICE);
    const installs = Object.entries(partsOf(stack, "Cluster_Routers_")).filter(([id]) =>
      /^(?:Master|Agent)/.test(id),
    );

    const firewalls = Object.entries(partsOf(stack, "Cluster_")).filter(([id]) =>
      /^192.*_Firewall$/.test(id),
    );

    expect([...installs, ...firewalls].map(([, block]) => /_Checked_/.test(block.depends_on.join()))).toEqual(
      Array(5).fill(true),
    );
    expect(partsOf(stack, "Cluster_Routers_").Checked.depends_on).toHaveLength(2);
  });

  it("refuse to share the address of a host", () => {
    expect(() => hosts(testStack(), { ...OFFICE, sharedAddress: "192.168.1.12" })).toThrow(
      `'router.sharedAddress' must be an address that no host has, got "192.168.1.12"`,
    );
  });

  it.each([
    [{ host: "a.lan" }, 1],
    [{}, 1],
    [{ host: "a.com" }, 0],
    [{ host: "a.lan", certificate: RouteCertificate.none() }, 0],
  ])("refuse a password without a certificate, unless the route asks for HTTP (%#)", (route, count) => {
    const cluster = hosts(testStack(), { cidrs: ["0.0.0.0/0"] });
    addTask(cluster, { routes: [{ ...route, password: Fn.lower("token") }] });

    expect(cluster.node.validate()).toEqual(Array(count).fill(expect.stringContaining("clear text")));
  });

  it.each<[RouterOptions | undefined, boolean, boolean]>([
    [undefined, false, false],
    [OFFICE, true, false],
    [{ ...OFFICE, sharedAddress: "192.168.1.100" }, true, true],
  ])("open the firewall of agents on hosts: %j", (router, isOpen, sharesAddress) => {
    const stack = testStack();
    const { portsToOpen } = hosts(stack, router);
    const { locals } = JSON.parse(Testing.synth(stack));
    const rules = (role: string) =>
      locals[Object.keys(locals).find((id) => id.includes(`${role}Rules`)) as string];
    const lines = [
      'iifname { "weave", "datapath" } tcp dport { 80, 443 } accept',
      "ip saddr { 192.0.2.0/24 } tcp dport 80 accept",
      "ip saddr { 192.0.2.0/24 } tcp dport 443 accept",
      "meta l4proto 112 accept",
    ];

    expect(lines.map((line) => rules("Agent").includes(line))).toEqual([
      isOpen,
      isOpen,
      isOpen,
      sharesAddress,
    ]);
    expect(lines.filter((line) => rules("Master").includes(line))).toEqual([]);
    expect(["tcp 443 from 192.0.2.0/24", "VRRP"].map((text) => portsToOpen.join().includes(text))).toEqual([
      isOpen,
      sharesAddress,
    ]);
  });

  it.each<[string, Partial<RouterOptions>]>([
    ["'router.acmeMail' is not a property", { acmeMail: "me@a.com" } as Partial<RouterOptions>],
    ["'router.cidrs' must be a list of strings, got nothing", { cidrs: undefined }],
    [`'router.cidrs' must hold networks like "203.0.113.7/32", got "all"`, { cidrs: ["all"] }],
    [`'router.trustedProxies' must hold networks like`, { trustedProxies: ["10.0.0.1"] }],
    [`'router.acmeEmail' must be a mail address like "admin@example.org", got "me"`, { acmeEmail: "me" }],
    ["'router.acmeServer' must be a URL that begins with https://", { acmeServer: "http://ca.lan/" }],
    ["'router.dnsProvider' must be the code of a provider in lego", { dnsProvider: "Route 53" }],
    ["'router.dnsVersion' must be at most 64 letters", { dnsVersion: "a b" }],
    ["'router.keyVersion' must be at most 64 letters", { keyVersion: "" }],
    ["'router.sharedAddress' must be an IPv4 address", { sharedAddress: "192.168.1.256" }],
    ["'router.dnsEnvironment' must come with 'dnsProvider'", { dnsEnvironment: {} }],
    [
      "'router.dnsEnvironment' must have names of letters",
      { dnsProvider: "a", dnsEnvironment: { "A-B": "" } },
    ],
    [
      "'router.dnsEnvironment.A_KEY' must be a Terraform value",
      { dnsProvider: "a", dnsEnvironment: { A_KEY: "a" } },
    ],
  ])("fail: %s", (message, options) => {
    expect(() => hosts(testStack(), { ...OFFICE, ...options })).toThrow(`test/Cluster: ${message}`);
  });

  it.each(["azure", "hetzner"])(
    "refuse the DNS provider %s on AWS, and warn of it on hosts",
    (dnsProvider) => {
      const [stack, router] = [testStack(), { ...OFFICE, dnsProvider }];
      const problem = `'router.dnsProvider' must be one that works with the lego of Debian and Ubuntu, got "${dnsProvider}"`;
      hosts(stack, router);

      const cluster = testCluster(testStack(), { router });
      expect(cluster.node.validate()).toEqual([]);
      addTask(cluster, { routes: [{ host: "a.com" }] });
      expect(cluster.node.validate()).toEqual([expect.stringContaining(problem)]);
      expect(warningsOf(stack)).toEqual([expect.stringContaining(`${problem}; install a current lego`)]);
    },
  );

  it.each([
    [MachineImage.debian13(), 1],
    [MachineImage.fromId("ami-0123456789abcdef0", "admin"), 0],
  ])("refuse such a provider unless the image may have another lego: %#", (image, refusals) => {
    const cluster = testCluster(testStack(), { image, router: { ...OFFICE, dnsProvider: "azure" } });
    addTask(cluster, { routes: [{ host: "a.com" }] });

    expect(cluster.node.validate()).toHaveLength(refusals);
  });

  it("get the networks that only Terraform knows, as they may be IPv6", () => {
    const stack = testStack();
    const cidrs = ["192.0.2.0/24", new TerraformVariable(stack, "office", { type: "string" }).stringValue];
    hosts(stack, { cidrs, behindCloudflare: true });

    expect(JSON.stringify(stack.toTerraform())).toMatch(
      /2606:4700::\/32[^\]]*\],\\"ipv6Cidrs\\":\[[^,]*var\.office[^,]*\]/,
    );
  });

  it.each([true, false])("trust Cloudflare's networks with behindCloudflare: %s", (behindCloudflare) => {
    const stack = testStack();
    hosts(stack, { ...OFFICE, behindCloudflare });

    expect(/edgeProxies[^\]]*104\.16\.0\.0\/13/.test(JSON.stringify(stack.toTerraform()))).toBe(
      behindCloudflare,
    );
  });

  it("share no address on AWS", () => {
    expect(() => testCluster(testStack(), { router: { ...OFFICE, sharedAddress: "10.0.0.9" } })).toThrow(
      /test\/Cluster: 'router\.sharedAddress' must not.*AWS, got "10\.0\.0\.9".*NetworkLoadBalancer/,
    );
  });
});
