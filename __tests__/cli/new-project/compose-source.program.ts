/** Takes Compose files through the steps of `new`, and runs the program that it writes. */
import * as fs from "node:fs";
import { join } from "node:path";
import { App, TerraformStack } from "cdktf";
import * as library from "../../../lib";
import { TaskRegistry } from "../../../lib/deployment/task-registry";
import { forwardings } from "../../../lib/task/properties/published-port";
import { composeSource } from "../../../cli/new-project/compose-source";
import type { Surroundings } from "../../../cli/new-project/surroundings";
import { writeTemplate } from "../../../cli/new-project/template-files";
import { writeProject } from "../../compose/projects";
import { AROUND, optionsOf, planFor } from "./support";

jest.mock("../../../lib/app/preload", () => ({}));

const [ME, ALL] = ["198.51.100.4/32", "0.0.0.0/0"];

const known = (name: string) => join(__dirname, "../../compose/cases", name);
const written = (services: string) => writeProject({ "compose.yaml": `services: {${services}}` });

/** @param added the code that the user adds to the program */
async function create(folder: string, flags = "", ask?: Surroundings["ask"], added = "") {
  const args = `--host me@server.invalid --key /keys/first ${flags}`.trim().split(" ");
  const project = writeProject({});
  const lines: string[] = [];
  const around = { ...AROUND, ask, print: (line: string) => void lines.push(line) };
  const source = await composeSource([folder], project, optionsOf(args), around);
  const plan = await planFor(args, source.inspection);
  writeTemplate(project, plan, { ...source, files: [folder] });
  const program = fs.readFileSync(join(project, "main.ts"), "utf8").replace(/^(?:import|app\.synth).*/gm, "");
  const names = { ...library, TerraformStack, App: App.bind(null, { outdir: join(project, "out") }) };
  const run = new Function(...Object.keys(names), `${program} ${added} return cluster;`);
  const { specs, exposure } = TaskRegistry.of(run(...Object.values(names)));
  return {
    output: [...lines, ...plan.notes, ...plan.todos].join("\n"),
    routes: specs.flatMap(({ taskName, routes }) => routes.map(({ port }) => `${taskName}:${port}`)),
    router: /router: {\s+cidrs: (.*?\])/.exec(program)?.[1],
    visitors: exposure.ways.flatMap(({ kind, guards }) => (kind === "route" ? guards.cidrs?.join() : [])),
    ports: specs.flatMap(forwardings).map(({ port, protocol, cidrs }) => `${port}/${protocol} ${cidrs}`),
  };
}

describe("the routes of a proxy's labels", () => {
  const site = (name: string, ...labels: string[]) =>
    `${name}: {image: a, expose: [80], labels: ${JSON.stringify(
      [`routers.${name}.rule=Host(\`${name}.example.com\`)`, `routers.${name}.tls=true`, ...labels].map(
        (label) => `traefik.http.${label}`,
      ),
    )}}`;
  const only = (name: string, range: string) =>
    site(name, `routers.${name}.middlewares=${name}`, `middlewares.${name}.ipallowlist.sourcerange=${range}`);
  const SITES = [site("blog"), only("wide", "198.51.0.0/16"), only("other", "203.0.113.0/24")].join();

  it.each([
    ["", [ME, ME, "0.0.0.0/32"], `Only ${ME} may open the page. To change that, edit router.routeCidrs`],
    ["--public", [undefined, "198.51.0.0/16", "203.0.113.0/24"], "everyone may open the page"],
  ])("get certificates, and with %j admit %j", async (flags, visitors, text) => {
    const result = await create(written(SITES), flags);

    expect(result).toMatchObject({ router: flags ? `["${ALL}", "::/0"]` : `["${ALL}"]`, visitors });
    expect(result.output).toContain(text);
  });
});

test("a page with a domain admits only the user, and so does a task that they add", async () => {
  const task =
    'new MesosTask(stack, "Wiki", { cluster, taskName: "wiki", image: "a:1", routes: [{ port: 80 }] });';
  const result = await create(known("public-url-with-port"), "--domain a.example.com", undefined, task);

  expect(result).toMatchObject({ router: `["${ALL}"]`, visitors: [ME, ME] });
  expect(result.output).toContain("edit router.routeCidrs");
});

describe("ports", () => {
  it.each([
    ["other-ports", "", [`8081/tcp ${ME}`, `7777/udp ${ME}`], 1, "\n  voice 7777/udp"],
    ["public-url-with-port", "--public", [], 1, "web 3000, because a route serves it"],
    ["other-ports", "--domain a.example.com", [`8081/tcp ${ME}`, `7777/udp ${ME}`], 1, `open only to ${ME}`],
    ["own-https", "", [`80/tcp ${ME}`, `443/tcp ${ME}`], 0, "as --public does"],
    [
      "own-https",
      "--public --domain b.example.com",
      [`80/tcp ${ALL}`, `443/tcp ${ALL}`],
      0,
      "caddy have b.example.com",
    ],
    [
      "other-ports",
      "--host me@other.invalid:8081",
      [`7777/udp ${ME}`],
      1,
      "8081, because the machines use it",
    ],
    ["own-https", "--page caddy", [], 1, "admits everyone"],
  ])("of %s %s", async (name, flags, ports, routes, text) => {
    const result = await create(known(name), flags);

    expect([result.ports, result.routes.length]).toEqual([ports, routes]);
    expect(result.output).toContain(text);
  });

  it("of databases and localhost stay closed, and are listed", async () => {
    const folder = written(
      "web: {image: a, ports: [80:80, 127.0.0.1:9000:9000, 2222:22]}, db: {image: postgres, ports: [5433:5432]}",
    );

    const { ports, output } = await create(folder, "--public");

    expect(ports).toEqual([`2222/tcp ${ALL}`]);
    expect(output).toMatch(
      /stay closed.*\n {2}web 9000, because .*localhost\n {2}db 5433, because .*database/,
    );
  });

  it.each([
    "store: {image: redis, ports: [7000:7000]}",
    "shop-db: {image: a, ports: [7000:7000]}",
    "app: {image: 'php:8-fpm', ports: [9000:9000]}",
    "ui: {image: adminer, ports: [127.0.0.1:8080:8080]}",
  ])("of %s never become the page", async (service) => {
    expect(await create(written(service))).toMatchObject({ routes: [], ports: [] });
  });

  it.each([
    ["", [`81/tcp ${ME}`, `443/tcp ${ME}`, `8025/tcp ${ME}`], "app gets no certificate until"],
    ["--public", [`443/tcp ${ALL}`], "app 81, because it is for administrators"],
  ])("of admin tools open only to the user, with %j", async (flags, ports, text) => {
    const folder = written(
      "app: {image: jc21/nginx-proxy-manager, ports: [81:81, 443:443]}, x: {image: axllent/mailpit, ports: [8025:8025]}",
    );

    expect(await create(folder, flags)).toMatchObject({ ports, output: expect.stringContaining(text) });
  });

  it("do not let everyone bypass the rules of a proxy's labels", async () => {
    const folder =
      written(`proxy: {image: nginxproxy/nginx-proxy, ports: [80:80], volumes: [/var/run/docker.sock:/tmp/docker.sock]},
      x: {image: a, ports: [81:80], environment: [VIRTUAL_HOST=a.example.com, NETWORK_ACCESS=internal]}`);

    expect((await create(folder, "--public")).ports).toEqual([]);
  });

  it("that two services publish go to the first", async () => {
    const { output } = await create(written("a: {image: a, ports: [81:80]}, b: {image: a, ports: [81:80]}"));

    expect(output).toContain("b 81, because another service has it");
  });

  it.each([
    ["8080:80", "allow 10.0.0.0/8", "", 0, /serves http:..a.org:8080 itself.*\n.*point a.org to/],
    ["8080:80, 8443:443", "listen 443 ssl", "", 0, /serves https:..a.org:8443 itself/],
    ["127.0.0.1:8080:80", "allow 10.0.0.0/8", "--page web", 1, /admits everyone[^]*but the route opens it/],
    ["80:80, 443:443", "listen 80", "--domain a.org", 0, /have a.org and its certificate/],
  ])("%s of nginx with %s keep their meaning, or get advice", async (ports, rule, flags, count, text) => {
    const folder = writeProject({
      "compose.yaml": `services: {web: {image: nginx, ports: [${ports}], volumes: [./conf:/etc/nginx/nginx.conf:ro]}}`,
      conf: `server { server_name a.org; ${rule}; }`,
    });

    const { routes, output } = await create(folder, flags);

    expect([routes.length, output]).toEqual([count, expect.stringMatching(text)]);
  });

  it.each([
    ["", true],
    ["--public", false],
  ])(
    "80 and 443 of an unknown program get the advice on certificates with %j: %s",
    async (flags, isAdvised) => {
      const { output } = await create(written("stats: {image: a, ports: [80:80, 443:443]}"), flags);

      expect(output.includes("If stats orders its own certificate, it gets none until")).toBe(isAdvised);
    },
  );

  it.each([
    ["nginx", "log_format short 'client_ip=$remote_addr; allow 10.0.0.1'\n  'src :$status';", 1],
    ["nginx", "map $remote_addr $client_ip { default a; }", 1],
    ["nginx", "log_format a '$status'; allow 10.0.0.0/8;", 0],
    ["nginx", 'add_header A "b #c";\nallow 10.0.0.0/8;\nadd_header D "e; f";', 0],
    ["caddy", ":80 {\n  header_up X-Real-IP {client_ip}\n  request>remote_ip delete\n}", 1],
    ["caddy", ":80 {\n  @inside client_ip private_ranges\n}", 0],
  ])(
    "of %s with %j give %i routes, as only a rule needs the visitor's address",
    async (image, conf, count) => {
      const folder = writeProject({
        "compose.yaml": `services: {web: {image: ${image}, ports: [80:80], volumes: [./conf:/etc/${image}/site.conf:ro]}}`,
        conf,
      });

      expect((await create(folder, "--domain a.example.com")).routes).toHaveLength(count);
    },
  );

  it("stay private, like the routes, if Let's Encrypt must reach the router", async () => {
    const folder =
      written(`proxy: {image: nginxproxy/nginx-proxy, ports: [80:80, 443:443], volumes: [/var/run/docker.sock:/tmp/docker.sock]},
      git: {image: a, ports: [2222:22], environment: [VIRTUAL_HOST=a.example.com, VIRTUAL_PORT=80, LETSENCRYPT_HOST=a.example.com]}`);

    expect(await create(folder)).toMatchObject({
      ports: [`2222/tcp ${ME}`],
      visitors: [ME],
    });
  });
});

describe("the page", () => {
  it("is printed with the option that changes it", async () => {
    const [flag] = /--page shop:\d+/.exec((await create(known("wrong-page"))).output) ?? [];

    expect(await create(known("wrong-page"), flag)).toMatchObject({
      routes: ["blog-shop:3000"],
      output: expect.stringContaining("shop-api 80, because"),
    });
  });

  it("is asked for on a terminal, until the answer is valid", async () => {
    const answers = ["nothing", "results:8081"];

    const { routes, output } = await create(known("other-ports"), "", async () => answers.shift() ?? "");

    expect(routes).toEqual(["blog-results:80"]);
    expect(output).toContain("the services are web, results, voice");
  });

  const LOGS = "logs: {image: a, ports: [127.0.0.1:5140:5140/udp, 127.0.0.1:5140:5140, 127.0.0.1:9000:9000]}";

  it.each([
    [LOGS, "", "logs:9000"],
    ["web: {image: a, ports: [127.0.0.1:8080:80]}", "", "web:80"],
    ["web: {image: a, ports: [192.168.0.5:80:80]}", "--public", "web:80"],
    [
      "logstash: {image: logstash, ports: [50000:50000, 9600:9600]}, kibana: {image: kibana, ports: [5601:5601]}",
      "--public",
      "kibana:5601",
    ],
    ["ui: {image: adminer, ports: [8080:8080]}", "--public", "ui:8080"],
    ["ingest: {image: logstash, ports: [50000:50000]}", "", "ingest:50000"],
    ["logs: {image: fluent/fluent-bit, ports: [24224:24224]}", "--public", "logs:24224"],
    ["game: {image: a, ports: [7777:7777, 7777:7777/udp]}", "", "game:7777"],
    ["a: {image: a, ports: [4001:4001]}, b: {image: a, ports: [4002:4002]}", "", "a:4001"],
  ])("is not guessed for %s %s, but left to --page %s", async (services, flags, page) => {
    const folder = written(services);

    expect(await create(folder, flags)).toMatchObject({
      routes: [],
      output: expect.stringContaining(`create the project with --page ${page}`),
    });
    await expect(create(folder, `--domain a.example.com ${flags}`)).rejects.toThrow(`--page ${page}`);
    expect((await create(folder, `--page ${page} ${flags}`)).routes).toEqual([`blog-${page}`]);
  });

  it.each([
    ["", []],
    ["logs:9000", ["blog-logs:9000"]],
  ])("on localhost is asked for, and the answer %j gives %j", async (answer, routes) => {
    const ask = jest.fn(async () => answer);

    expect((await create(written(LOGS), "", ask)).routes).toEqual(routes);
    expect(ask).toHaveBeenCalledWith(
      expect.stringMatching(/logs:9000 \(private in the file\).*\[decide later\]/),
    );
  });

  it.each(["api: {image: a, ports: [8080:80]}", "pma: {image: phpmyadmin, ports: [80:80]}"])(
    "is not %s",
    async (other) => {
      const folder = written(`${other}, shop: {image: a, ports: [4000:4000]}`);

      expect((await create(folder)).routes).toEqual(["blog-shop:4000"]);
    },
  );
});

describe("a refusal", () => {
  const beside = (keys: string) => written(`web: {image: a, depends_on: [x]}, x: {image: a, ${keys}}`);
  const outside = join(writeProject({ "a.conf": "1" }), "a.conf");
  const login = `proxy: {image: traefik, command: --providers.docker, ports: [80:80], volumes: [/var/run/docker.sock:/var/run/docker.sock]},
    web: {image: a, labels: [traefik.enable=false]},
    x: {image: a, expose: [80], labels: ["traefik.http.routers.x.rule=Host(\`a.example.com\`)", traefik.http.routers.x.middlewares=m, traefik.http.middlewares.m.forwardauth.address=http://web]}`;

  it.each([
    [["--skip-mount healer:/var/run/docker.sock", "--skip healer"], known("advice-needs-project")],
    [["--skip-key x:privileged", "--skip x"], beside("privileged: true")],
    [["--skip-key x:cap_add", "--skip x"], beside("cap_add: [NET_ADMIN, SYS_ADMIN]")],
    [
      ["--upload x:/a.conf", "--skip-mount x:/a.conf", "--skip x"],
      beside(`volumes: ["${outside}:/a.conf:ro"]`),
    ],
    [["--skip-routes x", "--skip x"], written(login)],
    [["--skip caddy"], known("host-network-proxy")],
  ])("advises %j, and each of them works", async (flags, folder) => {
    await expect(create(folder)).rejects.toThrow(`\n  ${flags.join("  or  ")}`);
    for (const flag of flags) await create(folder, flag);
  });

  it.each([
    ["--skip nothing", 'the options must name services of the file, got "nothing"'],
    ["--skip-mount web:/nothing", "the options for web must name paths that it mounts"],
    ["--skip-mount web", "SERVICE:PATH"],
    ["--page voice", "publishes no TCP port"],
    ["--page web:65536", "SERVICE:PORT"],
  ])("names the mistake in %s", async (flag, message) => {
    await expect(create(known("other-ports"), flag)).rejects.toThrow(message);
  });
});

it("calls the size an estimate, and names only the unknown images", async () => {
  const folder = written("a: {image: immich}, b: {image: mysql}, c: {image: a, mem_limit: 1g}");

  expect((await create(folder)).output).toMatch(/We estimate .*\n.*these need: a \(immich\)\. /);
});

it("says nothing of AWS for a host", async () => {
  const folder = written("a: {image: a, environment: [SMTP_HOST=smtp.example.com]}");

  expect((await create(folder)).output).not.toContain("AWS");
});
