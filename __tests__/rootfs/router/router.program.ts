import { randomBytes, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import * as http2 from "node:http2";
import type { Socket } from "node:net";
import { RouteCertificate } from "../../../lib/task/properties/route-certificate";
import type { TaskRoute } from "../../../lib/task/properties/task-route";
import { type Pair, selfSigned } from "./own-certificate";
import { PrivateNetwork } from "./private-network";
import { becomes, type RouterMachine } from "./router-machine";
import { type Asking, RunningRouter, sha256 } from "./running-router";

const port = 3000;
const PROXY = "127.0.9.1";
const PASSWORD = "pä:ss \"'$word\n";
const NETWORKS = Array.from({ length: 1000 }, (_, at) => `127.${1 + (at >> 8)}.${at & 255}.0/24`);

/** 12,000 bytes, with every character that means something to HAProxy, a shell or jq. */
const ASCII = String.fromCharCode(...Array.from({ length: 127 }, (_, at) => at + 1));
const START = `${ASCII} "\${HOME}" %[src] \\x41 \\(1) @ID@ "user":"x" "certificate":"own" é€😀\r\n`;
const PAGE = `${START}${"\n".repeat(12_000 - Buffer.byteLength(START))}`;

const login = (user: string, password: string) => ({
  headers: { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}` },
});
const own = ({ chain, key }: Pair) => RouteCertificate.own(chain, key);

let network: PrivateNetwork;
let router: RunningRouter;
let machine: RouterMachine;
let pair: Pair;
/** The accepted routes of each task. */
const lines: Record<string, string> = {};
/** One copy of each task, which has the task's name. */
const copies: string[] = [];

const allLines = () => Object.values(lines).join("");

async function declare(task: string, routes: TaskRoute[]): Promise<void> {
  const { stdout, stderr, code } = await machine.accept(task, routes);
  expect([code, stderr]).toEqual([0, ""]);
  lines[task] = stdout;
}

/** The copy that answers, or else the status and where it redirects. */
async function outcome(url: string, asking?: Asking): Promise<string> {
  const { copy, status, headers } = await router.ask(url, asking);
  return copy ?? `${status} ${headers.location ?? ""}`.trim();
}

/** The different outcomes of some POSTs, which the router may not send twice. */
async function outcomes(url: string): Promise<string[]> {
  const all = new Set<string>();
  for (let count = 0; count < 8; count++) all.add(await outcome(url, { method: "POST" }));
  return [...all].sort();
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy", "lego");
  router = new RunningRouter(network, { trustedProxies: ["127.0.9.0/24"], ipv4Cidrs: ["127.0.0.0/9"] });
  ({ machine } = router);
  pair = selfSigned(machine, "DNS:own.lan,DNS:*.own.lan");
  const asOnWindows = (text: string) => `\ufeff${text.replaceAll("\n", "\r\n")}`;
  const tasks: Record<string, TaskRoute[]> = {
    rest: [{ port }, { path: "/api/v2/deep", port }],
    wild: [{ host: "*.shop.lan", port }],
    web: [
      { host: "WWW.shop.lan", port },
      { host: "old.shop.lan", redirectTo: "https://www.shop.lan/from-old/" },
      { host: "new.example.com", port, requestHeaders: { "X-Forwarded-Ssl": "on" } },
      {
        host: "changed.lan",
        path: "/app",
        taskPath: "/",
        port,
        requestHeaders: { "X-Forwarded-Proto": "https" },
      },
    ],
    api: [{ host: "www.shop.lan", path: "/api/", port }],
    v2: [{ host: "www.shop.lan", path: "/api/v2", port }],
    secure: [
      { host: "own.lan", port, certificate: own(pair) },
      {
        host: "*.own.lan",
        port,
        certificate: own({ chain: asOnWindows(pair.chain), key: asOnWindows(pair.key) }),
      },
    ],
    guarded: [
      { host: "open.lan", port },
      {
        host: "open.lan",
        path: "/admin",
        port,
        user: "ann",
        password: PASSWORD,
        certificate: RouteCertificate.none(),
      },
      { host: "office.lan", port, cidrs: NETWORKS },
      { host: "all.lan", port, cidrs: ["0.0.0.0/0"] },
      { host: "all6.lan", port, cidrs: ["::/0"] },
      { host: "both.lan", port, cidrs: ["192.0.2.0/24", "2001:DB8:1::/48", "2001:db8:3:0:0:0:0:1/128"] },
      { host: "some6.lan", port, cidrs: ["0.0.0.0/0", "2001:db8:1::/48"] },
      { host: "login.example.com", port, password: PASSWORD },
      { host: "moved.example.com", redirectTo: "https://own.lan", password: PASSWORD },
    ],
    changing: [{ host: "changing.lan", port, unavailablePage: PAGE }],
  };
  for (const [task, routes] of Object.entries(tasks)) {
    const address = `127.0.1.${copies.length + 1}`;
    await Promise.all([declare(task, routes), router.startCopy(task, address, port)]);
    if (task !== "changing") copies.push(`${task} ${address} ${port} ${task}-1`);
  }
  await router.use(copies);
  await router.serve(allLines());
});

afterAll(() => {
  network?.remove();
  machine?.remove();
});

describe("the router", () => {
  it("has no routes for networks that may only reach a task's own proxy", async () => {
    expect(await outcome("http://any.lan/", { from: "127.100.0.1" })).toBe("rest");
    expect(await outcome("http://any.lan/", { from: "127.200.0.1" })).toBe("404");
  });

  it.each([
    ["http://www.shop.lan/", "web"],
    ["http://WWW.Shop.lan.:80/", "web"],
    ["http://www.shop.lan/apis", "web"],
    ["http://www.shop.lan/api", "api"],
    ["http://www.shop.lan/api?to=/api/v2", "api"],
    ["http://www.shop.lan/api/v22", "api"],
    ["http://www.shop.lan/api/v2/deep", "v2"],
    ["http://www.shop.lan/api/100%", "api"],
    ["https://www.shop.lan/api/v2/", "v2"],
    ["http://other.shop.lan/api/v2/deep", "wild"],
    ["http://two.below.shop.lan/", "rest"],
    ["http://shop.lan/", "rest"],
    ["http://127.0.0.1/", "rest"],
    ["http://old.shop.lan/a?b=c", "308 https://www.shop.lan/from-old/a?b=c"],
    ["http://own.lan/a?b=c", "308 https://own.lan/a?b=c"],
    ["http://any.own.lan:80/", "308 https://any.own.lan/"],
    ["https://own.lan/", "secure"],
    // these have no certificate yet
    ["http://new.example.com/", "web"],
    ["http://login.example.com/", "308 https://login.example.com/"],
    ["http://moved.example.com/", "308 https://moved.example.com/"],
    ["http://new.example.com/.well-known/acme-challenge/token", "200"],
    ["http://www.shop.lan/.well-known/acme-challenge/token", "web"],
    ["http://office.lan/.well-known/cdktf-mesos/health", "200"],
  ])("answers %s by %s", async (url, expected) => {
    expect(await outcome(url)).toBe(expected);
  });

  it.each(["own.lan", "any.own.lan"])("has your own certificate for %s", async (name) => {
    expect(await router.certificateOf(name)).toEqual(new X509Certificate(pair.chain).raw);
  });

  it("shows a page of any text while no replica serves", async () => {
    expect(await router.ask("http://changing.lan/")).toMatchObject({
      status: 503,
      body: PAGE,
      headers: { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" },
    });
  });

  describe("passes on an upload of 16 MiB", () => {
    const body = randomBytes(16 * 2 ** 20);

    it("over HTTP/1.1", async () => {
      expect((await router.ask("https://own.lan/", { method: "PUT", body })).body).toBe(sha256(body));
    });

    it("over HTTP/2", async () => {
      const socket = await router.connectTls("own.lan", "h2");
      const session = http2.connect("https://own.lan", { createConnection: () => socket });
      const answer = await session.request({ ":method": "PUT" }).end(body).toArray();
      session.close();

      expect(answer.join("")).toBe(sha256(body));
    });
  });

  describe("passes on 15 cookies of 4 KiB", () => {
    const cookie = Array.from(
      { length: 15 },
      (_, at) => `c${at}=${randomBytes(3072).toString("base64url")}`,
    ).join("; ");

    it("over HTTP/1.1", async () => {
      expect((await router.ask("https://own.lan/", { headers: { cookie } })).headers.cookies).toBe(
        `${cookie.length}`,
      );
    });

    it("over HTTP/2", async () => {
      const socket = await router.connectTls("own.lan", "h2");
      const session = http2.connect("https://own.lan", {
        createConnection: () => socket,
        maxSendHeaderBlockLength: 2 ** 17,
      });
      const [headers] = await once(
        session
          .request({ cookie: cookie.split("; ") as never })
          .end()
          .resume(),
        "response",
      );
      session.close();

      expect(headers).toMatchObject({ ":status": 200, cookies: `${cookie.length}` });
    });
  });

  const claims = {
    "x-forwarded-for": "192.0.2.1, 198.51.100.7",
    "x-real-ip": "192.0.2.1",
    forwarded: "for=192.0.2.1",
    "x-forwarded-proto": "https",
    "x-forwarded-host": "other.lan",
    "x-forwarded-port": "1",
    Proxy: "http://192.0.2.1",
  };
  it.each([
    ["a client", "http", "127.0.8.1", claims, "127.0.8.1 http 80"],
    ["a client over HTTPS", "https", "127.0.8.1", {}, "127.0.8.1 https 443"],
    ["a trusted proxy", "http", PROXY, claims, "198.51.100.7 https 443"],
    ["a trusted proxy with IPv6", "http", PROXY, { "x-forwarded-for": "2001:db8::1" }, "2001:db8::1 http 80"],
    ["a trusted proxy that names nobody", "http", PROXY, {}, `${PROXY} http 80`],
  ])("reports the client's address for a request of %s", async (_, scheme, from, headers, expected) => {
    const { seen = {} } = await router.ask(`${scheme}://www.shop.lan/`, { from, headers });

    expect(["for", "proto", "port"].map((name) => seen[`x-forwarded-${name}`]).join(" ")).toBe(expected);
    expect(seen).toMatchObject({ "x-real-ip": expected.split(" ")[0], "x-forwarded-host": "www.shop.lan" });
    expect([seen.forwarded, seen.proxy]).toEqual([undefined, undefined]);
  });

  it.each(["X-Original-URI", "X-Forwarded-Ssl", "X-Forwarded-Prefix", "X-Forwarded-Tls-Client-Cert"])(
    "passes %s on only from a trusted proxy",
    async (name) => {
      const seenFrom = async (from: string) =>
        (await router.ask("http://www.shop.lan/", { from, headers: { [name]: "/a" } })).seen?.[
          name.toLowerCase()
        ];

      expect([await seenFrom("127.0.8.1"), await seenFrom(PROXY)]).toEqual([undefined, "/a"]);
    },
  );

  it("does not claim HTTPS while a route waits for its certificate", async () => {
    expect((await router.ask("http://new.example.com/")).seen).toMatchObject({ "x-forwarded-ssl": "off" });
  });

  it("reports the path before a route changed it, and lets the route set the protocol", async () => {
    const { seen } = await router.ask("http://changed.lan/app/a?b=c");

    expect(seen).toMatchObject({ "x-original-uri": "/app/a?b=c", "x-forwarded-proto": "https" });
  });
});

describe("a guarded route", () => {
  const via = (client: string) => ({ "x-forwarded-for": client });

  it.each<[string, string, Asking, string]>([
    ["no password", "http://open.lan/admin", {}, "401"],
    ["a wrong password", "http://open.lan/admin", login("ann", PASSWORD.trim()), "401"],
    ["a wrong user", "http://open.lan/admin", login("admin", PASSWORD), "401"],
    ["the password", "http://open.lan/admin/users", login("ann", PASSWORD), "guarded"],
    ["the default user", "https://login.example.com/", login("admin", PASSWORD), "guarded"],
    ["the first network", "http://office.lan/", { from: "127.1.0.9" }, "guarded"],
    ["the 1000th network", "http://office.lan/", { from: "127.4.231.9" }, "guarded"],
    ["another network", "http://office.lan/", { from: "127.4.232.9" }, "403"],
    ["a claimed address", "http://office.lan/", { headers: via("127.1.0.9") }, "403"],
    ["a client of a proxy", "http://office.lan/", { from: PROXY, headers: via("127.1.0.9") }, "guarded"],
    [
      "a claim to a proxy",
      "http://office.lan/",
      { from: PROXY, headers: via("127.1.0.9, 192.0.2.1") },
      "403",
    ],
    ["a second name as the port", "http://office.lan:,open.lan/", {}, "400"],
    ["a name as the user", "http://open.lan:@office.lan/", {}, "400"],
  ])("answers %s", async (_, url, asking, expected) => {
    expect(await outcome(url, asking)).toBe(expected);
  });

  it.each([
    ["192.0.2.1", "all both some6"],
    ["198.51.100.1", "all some6"],
    ["::ffff:198.51.100.1", "all some6"],
    ["2001:db8:1::7", "all all6 both some6"],
    ["2001:db8:2::7", "all all6"],
    ["2001:db8:3::1", "all all6 both"],
  ])("admits a proxy's visitor %s only to: %s", async (client, open) => {
    for (const name of ["office", "all", "all6", "both", "some6"]) {
      const answer = await outcome(`http://${name}.lan/`, { from: PROXY, headers: via(client) });
      expect([name, answer]).toEqual([name, open.split(" ").includes(name) ? "guarded" : "403"]);
    }
  });

  it.each([
    ...["/ADMIN", "/%61dmin", "//admin", "/admin;a=b", "/admin%2Fusers", "/%2fadmin/", "/admin?a"].map(
      (path) => [path, "401"],
    ),
    ...["/a/../admin", "/./admin", "/a/%2e%2E/admin", "/a/..;/admin", "/;a/admin", "/a\\..\\admin"].map(
      (path) => [path, "400"],
    ),
    ...["/admin%00", "/admin/%zz", "/admin#a"].map((path) => [path, "400"]),
    ...["/administrator", "/a..b/.c", "/a;b", "/a?b=/../admin"].map((path) => [path, "guarded"]),
  ])("answers the path %s without a password by %s", async (path, expected) => {
    expect(await outcome(`http://open.lan${path}`)).toBe(expected);
  });
});

describe("accept-routes", () => {
  const withOwn = (given: Pair, host = "own.lan") => ({ host, port, certificate: own(given) });
  const another = (options = {}) => selfSigned(machine, "DNS:own.lan", options);

  it.each<[string, () => TaskRoute]>([
    ["must be that of the first certificate", () => withOwn({ ...pair, key: another().key })],
    ["must be for other.lan", () => withOwn(pair, "other.lan")],
    ["must be for *.own.lan", () => withOwn(another(), "*.own.lan")],
    ["has expired on 20", () => withOwn(another({ days: -1 }))],
    ["is too weak", () => withOwn(another({ rsaBits: 1024 }))],
    ["must be certificates in PEM", () => withOwn({ ...pair, chain: "chain.pem" })],
    [
      "must be certificates in PEM",
      () => withOwn({ ...pair, chain: pair.chain + another().chain.replace(/\n.*\n/, "\n") }),
    ],
    ["must be in PEM, without a passphrase", () => withOwn({ ...pair, key: "key.pem" })],
    ["must not be empty", () => ({ host: "a.lan", port, password: "" })],
    ["a.lan has a password but no certificate", () => ({ host: "a.lan", port, password: PASSWORD })],
    ["* has a password but no certificate", () => ({ port, password: PASSWORD })],
    ["www.shop.lan/api belongs to the task api", () => ({ host: "www.shop.lan", path: "/api", port })],
    ["needs a dnsProvider", () => ({ host: "*.example.com", port })],
    ['got "10.0.0.0/8\\n"', () => ({ host: "a.lan", port, cidrs: ["10.0.0.0/8\n"] })],
    ['got "1::2::/64"', () => ({ host: "a.lan", port, cidrs: ["1::2::/64"] })],
    ['got "1:2:3:4::5:6:7:8/128"', () => ({ host: "a.lan", port, cidrs: ["1:2:3:4::5:6:7:8/128"] })],
    ['got "::/129"', () => ({ host: "a.lan", port, cidrs: ["::/129"] })],
    ['got "10.0.0.1./8"', () => ({ host: "a.lan", port, cidrs: ["10.0.0.1./8"] })],
    ['got "10.09.0.0/16"', () => ({ host: "a.lan", port, cidrs: ["10.09.0.0/16"] })],
  ])("refuses a route: %s", async (reason, route) => {
    const run = await machine.accept("late", [route()], lines.api);

    expect(run).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(reason) });
  });
});

describe("other replicas", () => {
  const URL = "http://changing.lan/";
  const use = (...more: string[]) => router.use([...copies, ...more.map((copy) => `changing ${copy} c-1`)]);

  beforeAll(async () => {
    await router.startCopy("a", "127.0.2.1", port);
    await router.startCopy("b", "127.0.2.2", port);
    await router.startCopy("at 4000", "127.0.2.3", 4000);
  });

  it.each([
    ["are added", ["127.0.2.1 3000", "127.0.2.2 3000,4000"], ["a", "b"]],
    ["are removed", ["127.0.2.2 3000"], ["b"]],
    ["have the port of another version", ["127.0.2.1 3000", "127.0.2.3 4000"], ["a", "at 4000"]],
    ["are gone", [], ["503"]],
    ["are of a version with redirects only", ["127.0.2.1 0"], ["503"]],
  ])("get requests without a reload when they %s", async (_, given, expected) => {
    await use(...given);

    expect(await outcomes(URL)).toEqual(expected);
  });

  it("are confirmed while the router closes", async () => {
    const closes = machine.write("run/mesos-router/closes", "");
    await use("127.0.2.2 3000,tcp/22").finally(() => rmSync(closes));

    expect(await outcomes(URL)).toEqual(["b"]);
  });

  it("get the requests of a dead one, until it is back", async () => {
    await use("127.0.2.1 3000", "127.0.2.4 3000");
    expect(await outcomes(URL)).toEqual(["a"]);

    await router.startCopy("back", "127.0.2.4", port);
    await becomes(() => outcomes(URL), ["a", "back"]);
  });

  it("replace all at once, also in the place of dead ones", async () => {
    await use(...[1, 2, 3, 4, 5, 6].map((at) => `127.0.3.${at} 3000`));
    await becomes(() => outcomes(URL), ["503"]);
    await use("127.0.2.1 3000", "127.0.2.2 3000");

    await becomes(() => outcomes(URL), ["a", "b"]);
  });
});

describe("a reload", () => {
  async function echo(socket: Socket, text: string): Promise<string> {
    socket.write(text);
    return String(await once(socket, "data"));
  }

  /** Sends a POST, and keeps the connection. */
  const post = (socket: Socket) => echo(socket, "POST / HTTP/1.1\r\nHost: changing.lan\r\n\r\n");

  it("keeps WebSockets and idle connections, whose next request goes to a current replica", async () => {
    await router.use([...copies, "changing 127.0.2.1 3000 c-1"]);
    const webSockets = [await router.upgrade("http://www.shop.lan"), await router.upgrade("https://own.lan")];
    const kept = await network.connect(80);
    expect(await post(kept)).toContain("copy: a");
    for (const socket of webSockets) expect(await echo(socket, "before")).toBe("before");

    delete lines.rest;
    copies.shift();
    await router.use([...copies, "changing 127.0.2.1 3000 c-1"]);
    await router.serve(allLines());
    await router.use([...copies, "changing 127.0.2.2 3000 c-1"]);

    expect(await outcome("http://shop.lan/")).toBe("404");
    expect(await post(kept)).toMatch(/copy: b.*connection: close/s);
    for (const socket of webSockets) expect(await echo(socket, "after")).toBe("after");
    for (const socket of [kept, ...webSockets]) socket.destroy();
  });

  // HAProxy 3 could check the first server before it had its address, and then answered 503 for a second.
  it("serves the only replica of the first route at once, every time", async () => {
    await router.use(["only 127.0.1.1 3000 o-1"]);
    const answers = new Set<string>();
    for (let count = 0; count < 20; count++) {
      const routes = [{ host: `only${count}.lan`, path: "", port }];
      await router.serve(`only ${JSON.stringify({ copies: 1, routes })}\n`);
      answers.add(await outcome(`http://only${count}.lan/`));
    }
    await router.use([...copies, "changing 127.0.2.2 3000 c-1"]);
    await router.serve(allLines());

    expect([...answers]).toEqual(["rest"]);
  });

  it("is not prepared with files that HAProxy refuses, so it can still restart", async () => {
    const broken = { host: "a.lan", path: "", port, certificate: "own", pem: "none", pemId: "0" };

    await expect(router.serve(`late ${JSON.stringify({ copies: 1, routes: [broken] })}`)).rejects.toThrow(
      /^HAProxy refuses the current routes: .*own-0.pem/,
    );
    await machine.output('haproxy -c -f "$ROUTER_RUN/private/haproxy.cfg"');
  });
});

describe("router-status", () => {
  const end = () => Date.parse(new X509Certificate(pair.chain).validTo) / 1000;

  beforeAll(async () => {
    for (const url of ["https://own.lan", "https://own.lan", "http://own.lan"]) await router.ask(url);
  });

  it("prints the replicas, answers and certificate of each route", async () => {
    const { running, routes } = JSON.parse(await machine.output("router-status"));

    expect([running, routes.length]).toEqual([true, 19]);
    expect(routes).toContainEqual({
      route: "own.lan",
      task: "secure",
      certificate: "own",
      certificateEnd: end(),
      redirectTo: null,
      responses: { "1xx": 0, "2xx": 2, "3xx": 1, "4xx": 0, "5xx": 0 },
      copies: 1,
      averageMs: expect.any(Number),
      longestMs: expect.any(Number),
      hasPassword: false,
      hasRateLimit: false,
      cidrs: null,
    });
  });

  it("prints the guards that each route has now, but nothing of a password", async () => {
    const output = await machine.output("router-status");

    expect(JSON.parse(output).routes).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ route: "open.lan/admin", hasPassword: true, cidrs: null }),
        expect.objectContaining({ route: "office.lan", hasPassword: false, cidrs: NETWORKS }),
      ]),
    );
    expect(output).not.toMatch(/[0-9a-f]{64}/);
  });

  it("prints them as metrics", async () => {
    const metrics = (await machine.output("router-status metrics 10.0.0.7")).trimEnd().split("\n");
    const labels = 'agent="10.0.0.7",route="own.lan",task="secure"';

    expect(metrics.filter((line) => !/^\w+\{\S+\} [\d.]+$/.test(line))).toEqual([]);
    expect(metrics).toEqual(
      expect.arrayContaining([
        'mesos_router_up{agent="10.0.0.7"} 1',
        `mesos_route_responses_total{${labels},code="2xx"} 2`,
        `mesos_route_copies{${labels}} 1`,
        `mesos_route_certificate_end_seconds{${labels}} ${end()}`,
        'mesos_route_certificate_end_seconds{agent="10.0.0.7",route="new.example.com",task="web"} 0',
      ]),
    );
  });

  it("reports a router that has ended", async () => {
    await machine.output('kill "$(<"$ROUTER_RUN/pid")"');

    await becomes(async () => JSON.parse(await machine.output("router-status")).running, false);
  });
});
