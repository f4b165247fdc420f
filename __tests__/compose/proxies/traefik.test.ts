import { Testing } from "cdktf";
import { ComposeApplication, PathMatch, RouteCertificate } from "../../../lib";
import { reportLines } from "../../../cli/commands/compose/report";
import { programFor } from "../../cli/new-project/support";
import { testCluster, testStack } from "../../support/stacks";
import { declare, inspect } from "../application";
import { writeProject } from "../projects";
import { app, closed, escaped, file, outcome, refusal, routesOf, SOCKET, traefik, USER } from "./proxied";

const RULE = "routers.web.rule=Host(`a.example.com`)";
const TLS = "routers.web.tls.certresolver=main";
const SERVED = "https://a.example.com: web, port 3000";
const LOGIN = `basicauth.users=${escaped(USER)}`;

const behind = (proxy: object, ...labels: string[]) => file({ proxy, web: app(RULE, TLS, ...labels) });
const labelled = (...labels: string[]) => behind(traefik(), ...labels);
const through = (...options: string[]) => [
  "routers.web.middlewares=m@docker",
  ...options.map((one) => `middlewares.m.${one}`),
];
const mounting = (mount: string, flags: string[] = []) => traefik(flags, { volumes: [SOCKET, mount] });

describe("a rule", () => {
  it.each([
    ['Host("A.lan", `b.localhost`)', ["a.lan", "b.localhost"]],
    ["Host(`a.lan`) || Host(`b.lan`) && PathPrefix(`/x`)", ["a.lan", "b.lan/x"]],
    ["(Host(`a.lan`) || Host(`b.lan`)) && (PathPrefix(`/x`) || Path(`/x/y`))", ["a.lan/x", "b.lan/x"]],
    ["PathPrefix(`/`)", ["*"]],
    ["HostRegexp(`{any:.+}`)", ["*"]],
    ["HostRegexp(`^[a-z0-9-]+\\.a\\.lan$$`) || HostRegexp(`{sub:.+}.b.lan`)", ["*.a.lan", "*.b.lan"]],
    ["HostRegexp(`^(www\\.)?a\\.lan$$`)", ["a.lan", "www.a.lan"]],
  ])("%s gives its hosts and paths", (rule, urls) => {
    expect(outcome(labelled(`routers.web.rule=${rule}`))).toMatchObject({
      routes: urls.map((url) => `http://${url}: web, port 3000`),
      refused: "",
    });
  });

  it.each([
    ["Host(`a.lan`) && Method(`GET`)", "chosen only by"],
    ["Host(`a.lan`) && ClientIP(`10.0.0.0/8`)", "ipallowlist"],
    ["Host(`a.lan`) && Host(`b.lan`)", "no request"],
    ["Host('a.lan')", "backticks"],
    ["(Host(`a.lan`)", "closing parenthesis"],
    ["Host(`app.${NOT_SET}`)", ".env sets"],
    ["Path(`/{id:[0-9]+}`)", "a path like"],
    ["HostRegexp(`^a.*`)", "list the names"],
    ["(".repeat(40), "30 deep"],
    [Array(7).fill("(Path(`/`)||Path(`/`))").join("&&"), "at most 100"],
  ])("%s is refused", (rule, text) => {
    expect(outcome(labelled(`routers.web.rule=${rule}`))).toMatchObject(refusal(text));
  });

  it("keeps an excluded path closed", () => {
    expect(routesOf(labelled(`${RULE} && !PathPrefix(\`/metrics\`)`))[1]).toMatchObject({
      path: "/metrics",
      pathMatch: PathMatch.PREFIX,
      cidrs: ["0.0.0.0/32"],
    });
  });

  it("opens no path that a login with a higher priority covers", () => {
    const open = ["routers.open.rule=Host(`a.example.com`) && PathPrefix(`/api`)", "routers.open.tls=true"];
    expect(outcome(labelled(...through(LOGIN), ...open)).routes).toHaveLength(2);
    expect(outcome(labelled(...through(LOGIN), ...open, "routers.web.priority=100"))).toMatchObject({
      routes: [`${SERVED}, with a login`],
      warning: expect.stringContaining("higher priority"),
    });
  });

  it("is refused if two services have it", () => {
    expect(outcome(file({ proxy: traefik(), web: app(RULE), other: app(RULE) }))).toMatchObject(
      refusal("one target"),
    );
  });

  it("gets no certificate without TLS, and has the lowest port", () => {
    const web = { ...app(RULE), ports: ["9000:81"] };
    expect(routesOf(file({ proxy: traefik(), web }))).toEqual([
      { host: "a.example.com", port: 81, certificate: RouteCertificate.none() },
    ]);
  });
});

describe("a middleware", () => {
  const redirect = (regex: string, to: string, permanent = true) =>
    [`regex=${regex}`, `replacement=${to}`, `permanent=${permanent}`].map((one) =>
      escaped(`redirectregex.${one}`),
    );

  it.each([
    [["compress=true"], { compress: true }],
    [["addprefix.prefix=/site"], { taskPath: "/site/" }],
    [
      ["ipAllowList.sourceRange=2001:DB8:1::5/48, 2001:db8::7"],
      { cidrs: ["2001:db8:1::/48", "2001:db8::7/128"] },
    ],
    [["ipWhiteList.sourceRange=10.1.2.3/8, 192.0.2.7, ::1/128"], { cidrs: ["10.0.0.0/8", "192.0.2.7/32"] }],
    [
      [
        "SSLRedirect=true",
        "STSSeconds=60",
        "stsPreload=true",
        "frameDeny=true",
        "customResponseHeaders.Server=",
      ].map((one) => `headers.${one}`),
      {
        responseHeaders: {
          "Strict-Transport-Security": "max-age=60; preload",
          "X-Frame-Options": "DENY",
          Server: "",
        },
      },
    ],
    [redirect("^https?://a\\.(.+)", "https://${1}"), { redirectTo: "https://example.com", port: undefined }],
    [
      redirect("^https://a.example.com/(.*)", "https://b.lan/$1"),
      { redirectTo: "https://b.lan", port: undefined },
    ],
    [redirect("^https://www\\.(.*)", "https://$1"), {}],
    [
      redirect("/(card|cal)dav", "/dav/${1}", false),
      { redirects: [{ pattern: "^(.*?)(?:/(card|cal)dav)(.*)", location: "$1/dav/$2$3", permanent: false }] },
    ],
  ])("%j is carried out", (options, route) => {
    expect(routesOf(labelled(...through(...options)))).toEqual([
      { host: "a.example.com", port: 3000, ...route },
    ]);
  });

  it.each([
    ["average=100 burst=50", 100, 1],
    ["average=5 period=1m burst=10", 10, 120],
    ["average=3 period=1h30m", 3, 5400],
    ["average=1 period=100ms", 10, 1],
    ["average=6 period=60", 6, 60],
    ["extractorFunc=client.ip rateSet.a.average=5 rateSet.a.period=3s", 5, 3],
    ["average=0 burst=5", 0, 0],
  ])("turns ratelimit with %s into %i requests in %i s", (options, requests, periodSec) => {
    const [route] = routesOf(labelled(...through(...options.split(" ").map((one) => `ratelimit.${one}`))));

    expect(route?.rateLimits).toEqual(requests === 0 ? undefined : [{ requests, periodSec }]);
  });

  it("sends HTTP/2 to a service with the scheme h2c", () => {
    expect(routesOf(labelled("services.web.loadbalancer.server.scheme=h2c"))).toMatchObject([
      { port: 3000, protocol: "http2" },
    ]);
  });

  it("strips a prefix only where it is, and needs both lists of a chain", () => {
    const parts = [
      "a.ipallowlist.sourcerange=10.0.0.0/8,2001:db8:1::/48,fd00::/8",
      "b.ipallowlist.sourcerange=10.1.0.0/16,192.0.2.1,2001:db8::/32",
      "c.stripprefix.prefixes=/api",
    ];
    const routes = routesOf(
      labelled(...through("chain.middlewares=a,b,c"), ...parts.map((one) => `middlewares.${one}`)),
    );
    expect(routes.map(({ path, taskPath, cidrs }) => [path, taskPath, cidrs])).toEqual([
      [undefined, undefined, ["10.1.0.0/16", "2001:db8:1::/48"]],
      ["/api", "/", ["10.1.0.0/16", "2001:db8:1::/48"]],
    ]);
  });

  it.each([
    [through("forwardauth.address=http://auth"), "would be open"],
    [through("plugin.bouncer.enabled=true"), "would be open"],
    [through("inflightreq.amount=5"), "no such middleware"],
    [through("ratelimit.average=five"), "must be a whole number"],
    [through("ratelimit.average=5", "ratelimit.period=soon"), "must be a duration"],
    [through("ratelimit.average=5", "ratelimit.period=48h"), "at most a day"],
    [through("ratelimit.average=5", "ratelimit.sourcecriterion.ipstrategy.depth=1"), "router.trustedProxies"],
    [
      through("ratelimit.average=5", "ratelimit.sourcecriterion.requestheadername=a"),
      "only by the client's address",
    ],
    [through("constructor.a=1"), "no such middleware"],
    [through("basicauth.users=ann:plain"), "htpasswd -nB"],
    [through("basicauth.usersfile=/users"), "not on this computer"],
    [through(LOGIN, "basicauth.headerfield=X-User"), "no such setting"],
    [through("ipallowlist.sourcerange="), "must allow"],
    [through("ipallowlist.ipstrategy.depth=2"), "trustedProxies"],
    [through("headers.allowedhosts=a"), "no such setting"],
    [through("chain.middlewares=m"), "contains itself"],
    [through(...redirect("(a+)+", "/")), "repeated groups"],
    [["routers.web.middlewares=authelia@file"], '"authelia@file" may be a login'],
    [["router.web.middlewares=auth"], "no such setting"],
    [["routers.web.tls.options=mtls@file"], "client certificates"],
    [["services.web.loadbalancer.server.scheme=https"], "plain HTTP"],
    [["traefik.tcp.routers.ssh.rule=HostSNI(`*`)"], "publishedPorts"],
  ])("%j is refused", (labels, text) => {
    expect(outcome(labelled(...labels))).toMatchObject(refusal(text));
  });

  it("keeps hashes and keys out of the configuration", () => {
    const yaml = labelled(
      ...through(
        LOGIN,
        "headers.customrequestheaders.X-Key=canary",
        "headers.customresponseheaders.X-A=${A}",
      ),
    );
    const { stack, spec } = declare(yaml, { ".env": "A=canary2" });
    expect(spec("web").routes[0]?.htpasswd).toBeDefined();
    expect(Testing.synth(stack)).not.toContain("canary");
  });

  it("is refused for a private name with TLS, and accepted over HTTP without it", () => {
    const synth = (...labels: string[]) => {
      const web = app("routers.web.rule=Host(`a.lan`)", ...through(LOGIN), ...labels);
      return Testing.synth(declare(file({ proxy: traefik(), web })).stack, true);
    };

    expect(() => synth(TLS)).toThrow(/clear text.*by removing TLS from a proxy's labels/);
    expect(synth()).toContain("a.lan");
  });

  it("still guards a service if its router is on another one with routes of its own", () => {
    const other = app(
      "routers.web.rule=Host(`a.example.com`) && Path(`/x`)",
      TLS,
      "routers.web.service=s",
      ...through(LOGIN),
    );
    const web = app(RULE, TLS, "services.s.loadbalancer.server.port=3000");
    expect(
      routesOf(file({ proxy: traefik(), web, other }), {}, { services: { other: { routes: [] } } })[1]
        ?.htpasswd,
    ).toBeDefined();
  });
});

describe("the proxy", () => {
  it("is left out with its dashboard, its redirect and its socket proxy", () => {
    const { labels } = app(
      ...[
        "routers.api.rule=Host(`t.lan`)",
        "routers.api.service=api@internal",
        "routers.api.middlewares=sso@file",
      ],
      ...[
        "routers.all.rule=HostRegexp(`{host:.+}`)",
        "routers.all.entrypoints=web",
        "routers.all.middlewares=up",
      ],
      "middlewares.up.redirectscheme.scheme=https",
    ) as { labels: string[] };
    const plain = ["routers.plain.rule=Host(`a.example.com`)", "routers.plain.middlewares=up"];
    const services = {
      proxy: traefik(["--providers.docker.endpoint=tcp://docker:2375"], { labels, volumes: [] }),
      docker: { image: "tecnativa/docker-socket-proxy", privileged: true, volumes: [SOCKET] },
      web: { ...app(RULE, TLS, ...plain), depends_on: { proxy: { condition: "service_healthy" } } },
    };
    expect(outcome(file(services))).toEqual({ routes: [SERVED], running: ["web"], refused: "", warning: "" });
    const updater = { image: "updater:1", environment: { DOCKER_HOST: "tcp://docker:2375" } };
    expect(outcome(file({ ...services, updater })).refused).toContain("Docker's socket");
  });

  it.each([
    [traefik(["--providers.docker.exposedByDefault=false"]), "traefik.enable=true"],
    [traefik(["--providers.docker.constraints=Label(`a`, `b`)"]), "constraints"],
    [traefik(["--providers.docker=false"]), "reads no labels"],
    [traefik([], { ports: ["127.0.0.1:443:443"] }), "does not publish"],
    [traefik([], { ports: [] }), "does not publish"],
  ])("opens nothing that it kept closed (%#)", (proxy, text) => {
    expect(outcome(behind(proxy))).toMatchObject(closed(text));
  });

  it("does not move an entry point with a port of its own to port 443", () => {
    const proxy = traefik(["--entrypoints.admin.address=:8443"], { ports: ["443:443", "8443:8443"] });
    expect(outcome(behind(proxy, "routers.web.entrypoints=admin"))).toMatchObject(refusal("port of its own"));
  });

  it.each([
    [traefik(["--entrypoints.websecure.http.middlewares=sso@file"]), {}],
    [traefik([], { environment: { TRAEFIK_ENTRYPOINTS_WEBSECURE_HTTP_MIDDLEWARES: "sso@file" } }), {}],
    [
      mounting("./t.yml:/traefik.yml"),
      { "t.yml": "entryPoints: {websecure: {http: {middlewares: [sso@file]}}}" },
    ],
    [
      mounting("./t:/etc/traefik"),
      { "t/traefik.toml": '[entryPoints.websecure] # a\nhttp = { middlewares = [\n"sso@file",\n] }' },
    ],
  ])("never loses the login of an entry point, even if it is skipped (%#)", (proxy, files) => {
    for (const skip of [false, true])
      expect(outcome(behind(proxy), files, { services: { proxy: { skip } } })).toMatchObject(
        refusal("sso@file"),
      );
  });

  it("is refused if its settings cannot be read, until the service has routes of its own", () => {
    const yaml = behind(mounting("./traefik.yml:/traefik.yml"));
    expect(outcome(yaml)).toMatchObject(refusal("cannot be read"));
    expect(routesOf(yaml, {}, { services: { web: { routes: [{ port: 1 }] } } })).toEqual([{ port: 1 }]);
  });

  it("reads the files of its file provider", () => {
    const yaml = behind(
      mounting("./d:/d", ["--providers.file.directory=/d"]),
      "routers.web.middlewares=auth@file",
    );
    const files = {
      "d/a.yml": `http: {middlewares: {auth: {basicAuth: {users: ["${USER}"]}}}}`,
      "d/b.toml":
        '[http.routers.b]\nrule = "Host(`b.lan`)"\nservice = "b"\n[[http.services.b.loadBalancer.servers]]\nurl = "http://web:81"',
    };
    expect(outcome(yaml, files).routes).toEqual([`${SERVED}, with a login`, "http://b.lan: web, port 81"]);
    const clients = { ...files, "d/c.yml": "tls: {options: {default: {clientAuth: {caFiles: [a]}}}}" };
    expect(outcome(yaml, clients)).toMatchObject(refusal("client certificates"));
  });

  describe("with a file in TOML", () => {
    const yaml = behind(
      mounting("./d:/d", ["--providers.file.directory=/d"]),
      "routers.web.middlewares=safe@file",
    );
    const withPolicy = (value: string) => ({
      "d/a.toml": `[http.middlewares.safe.headers]\ncontentSecurityPolicy = ${value}`,
    });

    it.each([
      `"""\\\n  default-src 'self'; \\\n  img-src *\\\n  """`,
      `"""\ndefault-src 'self'; img-src *"""`,
      String.raw`"default-src \u0027self\u0027; img-src *"`,
    ])("reads the string %j", (value) => {
      expect(routesOf(yaml, withPolicy(value))).toMatchObject([
        { responseHeaders: { "Content-Security-Policy": "default-src 'self'; img-src *" } },
      ]);
    });

    it.each([
      ["an open string", '"canary', "a.toml:2"],
      ["a key that is there twice", '"a"\ncontentSecurityPolicy = "canary"', "a.toml:3"],
      ["deep lists", "[".repeat(50_000), "a.toml"],
      ["deep tables", `{ ${"a.".repeat(50_000)}a = 1 }`, "a.toml"],
    ])("refuses %s", (_, value, place) => {
      const { refused } = outcome(yaml, withPolicy(value));

      expect(refused).toMatch(new RegExp(`${place}.*must be valid YAML or TOML`));
      expect(refused).not.toContain("canary");
    });
  });

  it("may be of version 1", () => {
    const command = [
      "--docker",
      "--defaultEntryPoints=http,https",
      "--entryPoints=Name:http Address::80 Redirect.EntryPoint:https",
    ];
    const web = app(
      "traefik.frontend.rule=Host:a.example.com;PathPrefixStrip:/x",
      "traefik.port=81",
      `traefik.frontend.auth.basic=${escaped(USER)}`,
    );
    const withEntry = (more: string) =>
      outcome(
        file({
          web,
          proxy: traefik([], { command: [...command, `--entryPoints=Name:https Address::443 TLS ${more}`] }),
        }),
      );
    expect(withEntry("").routes).toEqual([
      "https://a.example.com/x: web, port 81, with a login, changes the path, sets headers",
    ]);
    expect(withEntry("Auth.Forward.Address:http://auth")).toMatchObject(refusal("would be open"));
    expect(withEntry("CA:/ca.crt")).toMatchObject(refusal("client certificates"));
  });

  it("does not take a router for the redirect as a second way in", () => {
    const plain = [
      "routers.up.rule=Host(`a.example.com`)",
      "routers.up.middlewares=up",
      "middlewares.up.redirectscheme.scheme=https",
    ];
    const proxy = traefik(["--entrypoints.websecure.http.tls=true"]);
    expect(outcome(behind(proxy, ...plain, ...through(LOGIN))).routes).toEqual([`${SERVED}, with a login`]);
    const outside = file({ web: app(`${RULE} && PathPrefix(\`/x\`)`, TLS, ...plain) });
    expect(outcome(outside).routes).toEqual(["https://a.example.com/x: web, port 3000"]);
  });

  it("may be outside the file", () => {
    const outside = (name: string) =>
      file(
        { web: { ...app(RULE, `routers.web.entrypoints=${name}`), networks: ["edge"] } },
        { networks: { edge: { external: true } } },
      );
    expect(outcome(outside("websecure"))).toMatchObject({
      routes: [SERVED],
      warning: expect.stringContaining("not in the file"),
    });
    expect(outcome(outside("vpn"))).toMatchObject(refusal("may be private"));
    expect(outcome(behind(traefik([], { profiles: ["public"] })))).toMatchObject(closed("no proxy"));
  });
});

describe("an application with labels", () => {
  it("merges those of deploy, label_file and an override", () => {
    const web = {
      ...app(...through("compress=true")),
      deploy: { labels: [`traefik.http.${RULE}`] },
      label_file: "labels",
    };
    const files = {
      labels: `traefik.http.${TLS}`,
      "compose.override.yaml": file({
        web: { labels: { "traefik.http.services.a.loadbalancer.server.port": 81 } },
      }),
    };
    expect(routesOf(file({ proxy: traefik(), web }), files)).toEqual([
      { host: "a.example.com", port: 81, compress: true },
    ]);
  });

  it("takes hosts from .env, and shows only the names of the variables", () => {
    const files = { ".env": "DOMAIN=canary.org\nNAME=canary-app\nMAIL=canary@example.com" };
    const proxy = traefik(["--certificatesresolvers.a.acme.email=${MAIL}"]);
    const yaml = (...more: string[]) =>
      file({ proxy, web: app("routers.${NAME}.rule=Host(`www.${DOMAIN}`)", ...more) });
    expect(routesOf(yaml(), files)[0]?.host).toBe("www.canary.org");
    expect(outcome(yaml(), files).routes).toEqual(["http://www.${DOMAIN}: web, port 3000"]);
    for (const one of [yaml(), yaml("routers.${NAME}.middlewares=${NAME}-auth")])
      expect(JSON.stringify(inspect(one, files))).not.toContain("canary");
  });

  it("needs a cluster with a router", () => {
    const stack = testStack();
    const props = { cluster: testCluster(stack), files: [writeProject({ "compose.yaml": labelled() })] };
    expect(() => new ComposeApplication(stack, "Blog", props)).toThrow(
      /'cluster' must have 'router'.*for web/,
    );
  });

  it("has its routes printed, and gets a project that serves them", async () => {
    const proxy = traefik(["--certificatesresolvers.a.acme.email=a@example.com"]);
    const inspection = inspect(file({ proxy, web: { ...app(RULE, TLS), ports: ["3000:3000"] } }));
    expect(reportLines(inspection, ["."])).toContain(`  ${SERVED}`);
    const program = await programFor([], inspection);
    expect(program).toContain('cidrs: ["0.0.0.0/0"], acmeEmail: "a@example.com",');
    expect(program).not.toContain("routes:");
  });
});
