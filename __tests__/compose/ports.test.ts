import { join } from "node:path";
import { Testing } from "cdktf";
import {
  ComposeApplication,
  type ComposeApplicationProps,
  Environment,
  HostCluster,
  MesosTask,
  NetworkLoadBalancer,
} from "../../lib";
import { applicationPlan } from "../../lib/compose/application-plan";
import { portList, portSummary } from "../../lib/compose/ports/summary";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { forwardings } from "../../lib/task/properties/published-port";
import { servingClusters } from "../../cli/deploy/progress/urls";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources } from "../support/template";
import { type Files, writeProject } from "./projects";

const MINE = ["203.0.113.7/32"];
const CADDY = 'image: "caddy:2", ports: ["80:80", "443:443", "443:443/udp"]';
const CADDYFILE = 'volumes: ["./conf:/etc/caddy/Caddyfile:ro"]';
const NGINX = 'image: "nginx:1", volumes: ["./conf:/etc/nginx/conf.d/site.conf:ro"]';

const ofCase = (name: string) => join(__dirname, "cases", name);
const project = (keys: string, files: Files = {}) =>
  writeProject({ "compose.yaml": `services:\n  web: {${keys}}\n`, ...files });

function onHosts(folder: string, props: Partial<ComposeApplicationProps> = {}, agentCount = 1, cidrs = MINE) {
  const stack = testStack();
  const agents = [{ host: "192.0.2.1" }, { host: "192.0.2.2" }].slice(0, agentCount);
  const cluster = new HostCluster(stack, "Cluster", {
    clusterName: "home",
    masters: agents.slice(0, 1),
    agents,
    ssh: { privateKeyFile: "~/.ssh/home", port: 2200 },
    router: { cidrs },
  });
  new ComposeApplication(stack, "App", { cluster, files: [folder], portCidrs: MINE, ...props });
  const { specs } = TaskRegistry.of(cluster);
  const ports = specs.flatMap((spec) => forwardings(spec));
  const messages = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
  const open = ports.map(({ port, taskPort, protocol }) => `${port}:${taskPort}/${protocol}`).join(" ");
  return { stack, cluster, specs, ports, open, messages: messages.join("\n") };
}

describe("portCidrs", () => {
  it("opens the ports of a file that its route does not serve, and adds no health check", () => {
    const { open, ports, specs } = onHosts(ofCase("other-ports"), {
      services: { web: { routes: [{ port: 80 }] } },
    });

    expect(open).toBe("8081:80/tcp 7777:7777/udp");
    expect(ports[0]).toMatchObject({ cidrs: MINE, keepClientAddress: true });
    expect(specs[1]?.healthCheck).toBeUndefined();
  });

  it.each<[Partial<ComposeApplicationProps>, string]>([
    [{ portCidrs: undefined }, ""],
    [{ services: { web: { publishedPorts: [] } } }, ""],
    [{ services: { web: { routes: [{ port: 3000, cidrs: ["10.0.0.0/8"] }] } } }, ""],
    [{ services: { web: { routes: [{ port: 3000, cidrs: MINE }] } } }, ""],
    [{ services: { web: { routes: [{ port: 3001 }] } } }, "3000:3000/tcp"],
  ])("with %j opens '%s'", (props, open) => {
    expect(onHosts(ofCase("public-url-with-port"), props).open).toBe(open);
  });

  it.each([
    ['image: a, ports: ["127.0.0.1:81:80", "[::1]:82:80", "10.0.0.5:83:80", "84", "85:85/sctp"]', ""],
    ['image: a, ports: ["15432:5432", "9229:9229", "22:22", "2200:22", "5050:80", "2222:22"]', "2222:22/tcp"],
    ['image: "php:8-fpm", ports: ["9000:9000"]', ""],
    ['build: {dockerfile_inline: "FROM php:8-fpm"}, ports: ["9000:9000"]', ""],
    ['build: {dockerfile_inline: "FROM timescale/timescaledb-ha"}, ports: ["6000:6000"]', ""],
    ['image: a, command: redis-server --port 7000, ports: ["7000:7000"]', ""],
    ['image: a, command: python -m debugpy, ports: ["5678:5678", "81:80"]', "81:80/tcp"],
    ['image: n8nio/n8n, ports: ["5678:5678"]', "5678:5678/tcp"],
    ['image: "bitnami/redis:7", ports: ["7000:7000"]', ""],
    ['image: mongo-express, ports: ["0.0.0.0:81:80", "[::]:81:80", "90-95:90"]', "81:80/tcp 90:90/tcp"],
  ])("of %s opens '%s'", (keys, open) => {
    expect(onHosts(project(keys)).open).toBe(open);
  });

  it("warns of ports that it cannot open", () => {
    const { messages } = onHosts(project('image: a, ports: ["7000-7199:7000-7199/udp", "22:22", "81:80"]'));

    expect(messages).toContain("port 22 stays closed, because the machines use it (SSH)");
    expect(messages).toContain("each of 7099-7199/udp stays closed");
  });

  it("leaves the ports closed in an environment that shares its cluster", () => {
    process.env.CDKTF_MESOS_ENVIRONMENT = "staging";
    try {
      const production = testStack();
      const hosts = [{ host: "192.0.2.1" }];
      const machines = new HostCluster(production, "Cluster", {
        clusterName: "home",
        masters: hosts,
        agents: hosts,
        ssh: { privateKeyFile: "~/.ssh/home" },
        router: { cidrs: MINE },
      });
      const environment = new Environment(production, "Environment", { names: ["staging"] });
      const cluster = environment.use(machines);
      const files = [project('image: a, ports: ["81:80"]')];
      new ComposeApplication(environment.stack, "App", { cluster, files, portCidrs: MINE });

      expect(TaskRegistry.of(cluster).specs.map((spec) => forwardings(spec))).toEqual([[]]);
      expect(warningsOf(environment.stack).join()).toContain(
        "port 81 stays closed, because staging shares its cluster",
      );
    } finally {
      delete process.env.CDKTF_MESOS_ENVIRONMENT;
    }
  });

  it("needs a router in its own stack", () => {
    const declare = (create: typeof testCluster | typeof importedCluster) => () => {
      const stack = testStack();
      new ComposeApplication(stack, "App", { cluster: create(stack), portCidrs: MINE });
    };

    expect(declare(testCluster)).toThrow("'portCidrs' must be on a cluster with 'router'");
    expect(declare(importedCluster)).toThrow("'portCidrs' must be in the stack that creates the cluster");
  });
});

describe("a file's own proxy", () => {
  it("gets ports 80 and 443, with advice on its certificates", () => {
    const { ports, messages } = onHosts(ofCase("own-https"));

    expect(ports).toMatchObject([
      { port: 80, cidrs: MINE, keepClientAddress: true },
      { port: 443, cidrs: MINE, keepClientAddress: true, hosts: ["app.example.com"] },
    ]);
    expect(messages).toContain("Let's Encrypt cannot reach the proxy");
    expect(messages).not.toContain("mount one at /data");
    expect(onHosts(ofCase("own-https"), { portCidrs: ["0.0.0.0/0"] }).messages).not.toContain("cannot reach");
  });

  it.each([
    [
      `${CADDY}, ${CADDYFILE}`,
      "{\n local_certs\n}\na.org, b.org {\n redir c.org\n}\n# d.org {\nhttp://e.org {\n}",
      "e.org|a.org,b.org|",
      false,
    ],
    [`${CADDY}, ${CADDYFILE}`, "a.org\nreverse_proxy b.org", "|a.org|", true],
    [`${CADDY}, ${CADDYFILE}`, "{$DOMAIN} {\n}", "||", true],
    [`${CADDY}, command: "caddy reverse-proxy --from \${SITE} --to app"`, "", "||", true],
    [`${NGINX}, ports: ["443:8443"]`, "server { listen 8443 ssl; server_name a.org _; }", "a.org", false],
  ])("has the host names that are no secrets (%#)", (keys, conf, hosts, warns) => {
    const { ports, messages } = onHosts(project(keys, { conf, ".env": "SITE=canary.org" }));

    expect(ports.map((one) => one.hosts?.join()).join("|")).toBe(hosts);
    expect(messages.includes("cannot reach the proxy")).toBe(warns);
  });

  it.each([
    [
      'image: nginx-own, pull_policy: build, build: {dockerfile_inline: "FROM nginx:1\\nRUN true"}',
      "",
      /admits everyone/,
    ],
    [CADDY, "", /admits everyone. It also gets only HTTP/],
    [`${NGINX}, ports: ["80:80"]`, "allow 203.0.113.0/24; deny all;", /admits everyone; to give it/],
    [`${NGINX}, ports: ["80:80"]`, "# allow 10.0.0.0/8;", /^(?![^]*admits everyone)/],
  ])("behind a route causes a warning if that changes its rules (%#)", (keys, conf, warning) => {
    const { open, messages } = onHosts(project(keys, { conf }), {
      services: { web: { routes: [{ port: 80 }] } },
    });

    expect(open).toBe("");
    expect(messages).toMatch(warning);
  });

  it.each([
    [`${NGINX}, ports: ["80:80"]`, "location /admin { allow 10.0.0.0/8; deny all; }"],
    [`${CADDY}, ${CADDYFILE}`, ":80 {\n@outside not remote_ip private_ranges\nabort @outside\n}"],
  ])("is refused behind an open route if it admits private addresses (%#)", (keys, conf) => {
    const behind = (web: object, more = "", cidrs = ["0.0.0.0/0"]) =>
      onHosts(
        project(keys, { conf: `${conf}\n${more}` }),
        { services: { web: { routes: [{ port: 80 }], ...web } } },
        1,
        cidrs,
      );

    expect(() => behind({})).toThrow(/cannot run here[^]*admits everyone/);
    expect(() => behind({ routes: [{ port: 80, cidrs: MINE }] })).not.toThrow();
    expect(behind({}, "", MINE).messages).toContain("admits everyone");
    expect(() => behind({ ignoreKeys: ["ports"] })).not.toThrow();
    expect(() => behind({}, "real_ip_header X-Forwarded-For;")).not.toThrow();
  });

  it("is known to new and deploy by its command, whatever its image is", () => {
    const folder = project(
      `image: a, command: caddy run, ports: ["80:80", "443:443", "127.0.0.1:81:81"], ${CADDYFILE}`,
      { conf: "a.org {\n}\nhttp://b.org {\n}" },
    );
    const { stack, cluster } = onHosts(folder);
    const { services } = applicationPlan(stack, {
      cluster,
      applicationName: "app",
      files: [folder],
      portCidrs: MINE,
    });
    const { open, closed, ownProxy } = portSummary(services);
    const stacks = [{ name: "home", template: stack.toTerraform() }];

    expect([portList(open), portList(closed)]).toEqual(["80, 443", "81"]);
    expect(ownProxy).toEqual({
      service: "web",
      urls: ["https://a.org", "http://b.org"],
      needsChallenge: true,
    });
    expect(servingClusters(stacks, stacks)[0]?.routes).toMatchObject([
      { route: "b.org", certificate: "none" },
      { route: "a.org", certificate: "own", proxy: "app-web", cidrs: MINE },
    ]);
  });

  it("answers only on its own agent, unlike other ports", () => {
    const { ports, stack } = onHosts(project('image: a, ports: ["443:443", "81:81"]'), {}, 2);

    expect(ports.map((one) => one.keepClientAddress)).toEqual([true, undefined]);
    expect(warningsOf(stack).join()).toContain("answer only on the agents that run it");
  });

  it("cannot share a cluster with routes, and needs an application", () => {
    const { stack, cluster } = onHosts(project(CADDY));
    const task = { cluster, taskName: "wiki", image: "wiki:1" };
    new MesosTask(stack, "Wiki", { ...task, routes: [{ port: 80 }] });
    const publishedPorts = [{ port: 81, cidrs: MINE, keepClientAddress: true }];

    expect(() => Testing.synth(stack, true)).toThrow(
      'no visitor would reach those, got the routes of the task "wiki"',
    );
    expect(() => new MesosTask(stack, "Other", { ...task, publishedPorts })).toThrow(
      "must come with an 'application'",
    );
  });

  it("has one rule for each port on AWS, and no load balancer", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: ["0.0.0.0/0"] } });
    new ComposeApplication(stack, "App", { cluster, files: [project(CADDY)], portCidrs: MINE });
    const rules = allResources(stack).filter(
      ({ id, block }) => id.includes("FromCidrs") && [80, 443].includes(block.from_port),
    );

    expect(rules.map(({ block }) => `${block.from_port}/${block.ip_protocol}`).sort()).toEqual([
      "443/tcp",
      "443/udp",
      "80/tcp",
    ]);
    for (const { block } of rules) expect(block.for_each).toBe('${toset(["203.0.113.7/32"])}');
    new NetworkLoadBalancer(stack, "Balancer", { cluster });
    expect(() => Testing.synth(stack, true)).toThrow("on a cluster with a load balancer");
  });

  it("on the host's network is refused with all the edits that it needs", () => {
    const other = `services:
  web: {image: a, network_mode: host}
  api: {image: a, ports: ["81:3000"], networks: [back]}
networks: {back: {}}`;

    expect(() => onHosts(ofCase("host-network-proxy"))).toThrow(
      /add ports: \["80:80", "443:443"\].* replace localhost:8080 with app:80/,
    );
    expect(() => onHosts(writeProject({ "compose.yaml": other }))).toThrow(
      /add networks: \[back\].* localhost:81 with api:3000/,
    );
  });
});
