import { once } from "node:events";
import { constants, readFileSync, rmSync, statSync } from "node:fs";
import * as http from "node:http";
import * as http2 from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { LOG_FOLDER, type LoggedRequest, parseLine } from "../../../machines/protocol/request-log";
import { RouteCertificate } from "../../../lib/task/properties/route-certificate";
import type { TaskRoute } from "../../../lib/task/properties/task-route";
import { startRequestLog } from "../../../machines/agent/request-log";
import { CanaryCounts } from "../../../machines/agent/request-log/canary-counts";
import { listFiles } from "../../../machines/agent/request-log/system/log-files";
import { unansweredRequests } from "../../../machines/agent/routes/requests";
import { openRouter } from "../../../machines/agent/routes/router";
import { NO_SAMPLE, type Sample, sumOf } from "../../../machines/runtime/feed/canary-samples";
import { CANARIES, SOURCES } from "../../../machines/runtime/feed/route-tables";
import { Tables } from "../../../machines/runtime/feed/table";
import { PrivateNetwork } from "./private-network";
import { becomes } from "./router-machine";
import { type Answer, type Asking, RunningRouter } from "./running-router";

const port = 3000;
const PROXY = "127.0.9.1";
const TOKEN = "9f86d081884c7d659a2feaa0c55ad015";
const LATER = Date.now() / 1000 + 3600;

const TASKS: Record<string, TaskRoute[]> = {
  web: [
    { host: "web.lan", port, unavailablePage: "<p>100% back soon</p>" },
    { host: "web.lan", path: "/quiet", port, requestLog: false },
    { host: "web.lan", path: "/old", port, taskPath: "/new" },
    { host: "shop.example.com", port },
  ],
  limited: [
    { host: "limited.lan", port, rateLimits: [{ requests: 3, periodSec: 3600, path: "/login" }] },
    { host: "limited.lan", path: "/open", port },
    { host: "limited.lan", path: "/api", port, rateLimits: [{ requests: 2 }] },
    { host: "both.lan", port, rateLimits: [{ requests: 4 }, { requests: 1, path: "/a" }] },
    { host: "brief.lan", port, rateLimits: [{ requests: 1, periodSec: 2 }] },
    {
      host: "login.lan",
      port,
      password: "right",
      certificate: RouteCertificate.none(),
      rateLimits: [{ requests: 2 }],
    },
  ],
  "staging-web": [{ host: "staging.lan", port }],
  slow: [
    { host: "slow.lan", port },
    { host: "impatient.lan", port, responseTimeoutSec: 1 },
  ],
};

let network: PrivateNetwork;
let router: RunningRouter;
let log: ReturnType<typeof startRequestLog>;
let counts: CanaryCounts;
let routes = "";
/** It answers only when a test does. */
const slow = http.createServer();

let clients = 0;
const newClient = (): Asking => ({ from: `127.0.8.${++clients}` });
const behindProxy = (visitor: string): Asking => ({ from: PROXY, headers: { "x-forwarded-for": visitor } });
const statusOf = async (url: string, asking?: Asking) => (await router.ask(url, asking)).status;

async function statuses(url: string, all: readonly Asking[]): Promise<unknown[]> {
  const found = [];
  for (const asking of all) found.push(await statusOf(url, asking));
  return found;
}

const pipe = () => router.machine.path("run/mesos-router/private/log");
const files = () => listFiles(router.machine.directory + LOG_FOLDER);
const logText = () =>
  files()
    .map(({ path }) => readFileSync(path, "latin1"))
    .join("");
const logged = () => logText().split("\n").slice(0, -1).map(parseLine);

async function lineOf({ headers }: Pick<Answer, "headers">): Promise<LoggedRequest | undefined> {
  const find = () => logged().find((one) => one?.id === headers["x-request-id"]);
  await becomes(find, expect.anything());
  return find();
}

/** HAProxy starts another process, and the old one serves the connections that it has. */
async function reload(): Promise<void> {
  routes += (await router.machine.accept(`more${++clients}`, [{ host: `more${clients}.lan`, port }])).stdout;
  await router.serve(routes);
}

async function startLog(): Promise<void> {
  log = startRequestLog(openRouter(router.agent), counts);
  const sources = new Map([
    ["127.0.1.1", "web-1 0123456789ab 1a2b3c4-dirty"],
    ["127.0.1.4", "slow-1 - -"],
  ]);
  await log.apply(new Tables().with(SOURCES, sources));
}

/** Stops HAProxy, and starts it with its unit's command. */
async function restart(): Promise<void> {
  await router.machine.output("systemctl stop");
  await becomes(() => statusOf("http://web.lan/").catch(() => "closed"), "closed");
  await router.restart();
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy", "lego");
  router = new RunningRouter(network, { trustedProxies: [`${PROXY}/32`] });
  const copies = Object.keys(TASKS).map((task, at) => `${task} 127.0.1.${at + 1} ${port} ${task}-1`);
  for (const [at, [task, own]] of Object.entries(TASKS).entries()) {
    routes += (await router.machine.accept(task, own)).stdout;
    if (task === "slow") await network.serve(slow, `127.0.1.${at + 1}`, port);
    else await router.startCopy(task, `127.0.1.${at + 1}`, port);
  }
  counts = new CanaryCounts(unansweredRequests(router.agent));
  await startLog();
  await router.use(copies);
  await router.serve(routes);
  await becomes(async () => (await router.ask("http://web.lan/")).copy && logged().length > 0, true);
});
afterEach(() => router.rule());
afterAll(() => {
  log?.stop();
  network?.remove();
  router?.machine.remove();
});

describe("a canary", () => {
  const shareOf = (target: string) => ({ [`web:${port}`]: { version: "2", percent: 50, targets: [target] } });
  const visits = (count: number, method?: string) =>
    statuses("http://web.lan/", Array<Asking>(count).fill({ method }));
  /** Each request so far is overdue by then. */
  const withNews = async (sample: Sample) =>
    (await counts.take(Date.now() / 1000 + 60)).reduce<Sample>(sumOf, sample);
  afterEach(() => router.share({}));

  it("gets a share of the requests at its own port, which are counted apart", async () => {
    await network.serve(
      http.createServer((_, response) => response.writeHead(500).end()),
      "127.0.1.9",
      4000,
    );
    // Its warm-up is over.
    counts.learn((await router.share(shareOf("127.0.1.9:4000"))).get(CANARIES), Date.now() / 1000 - 10);
    await sleep(20);
    const errors = (await visits(100)).filter((status) => status === 500).length;
    let sample: Sample = NO_SAMPLE;
    await becomes(async () => (sample = await withNews(sample)).expected, 50);

    expect(Math.abs(errors - 50)).toBeLessThan(35);
    expect(sample).toMatchObject({
      new: { requests: errors, errors },
      old: { requests: 100 - errors, errors: 0 },
    });
    await router.share({});
    expect(new Set(await visits(20))).toEqual(new Set([200]));
  });

  it("has its requests counted as unanswered until their headers come", async () => {
    const held: http.ServerResponse[] = [];
    await network.serve(
      http.createServer((_, response) => held.push(response)),
      "127.0.1.9",
      4002,
    );
    counts.learn((await router.share(shareOf("127.0.1.9:4002"))).get(CANARIES), Date.now() / 1000 - 20);
    let [sample, answered] = [NO_SAMPLE, 0];
    const all = Array.from({ length: 40 }, () => router.ask("http://web.lan/").then(() => answered++));
    await becomes(() => answered + held.length, 40);
    sample = await withNews(sample);
    expect([sample.old.unanswered, sample.new.unanswered]).toEqual([0, held.length]);

    for (const response of held) response.flushHeaders();
    await becomes(async () => (sample = await withNews(sample)).new.unanswered, 0);
    for (const response of held) response.end();
    await Promise.all(all);
  });

  it("fails no request when it is gone", async () => {
    await router.share(shareOf("127.0.1.9:4001"));

    expect(new Set(await visits(20, "POST"))).toEqual(new Set([200]));
  });
});

describe("the log of requests", () => {
  it("has a line for a request, with the id that the task and the visitor have got", async () => {
    const headers = { "x-request-id": "mine", "x-forwarded-for": "192.0.2.1" };
    const answer = await router.ask("http://WEB.lan:80/old/page", {
      from: "127.0.7.1",
      method: "POST",
      headers,
    });

    expect(answer.seen?.["x-request-id"]).toMatch(/^[\da-f-]{36}$/);
    expect(await lineOf(answer)).toEqual({
      time: expect.stringMatching(/^20\d\d-.*\.\d{3}Z$/),
      client: "127.0.7.1",
      host: "web.lan",
      method: "POST",
      path: "/old/page",
      status: "200",
      bytes: expect.stringMatching(/^[1-9]\d\d$/),
      ms: expect.stringMatching(/^\d+$/),
      service: "web",
      replica: "web-1",
      release: "0123456789ab",
      commit: "1a2b3c4-dirty",
      id: answer.seen?.["x-request-id"],
    });
  });

  it.each([
    ["192.0.2.1, 203.0.113.7", "203.0.113.7"],
    ["2001:DB8:0::7", "2001:db8::7"],
    ["::ffff:203.0.113.8", "203.0.113.8"],
    ["nonsense", PROXY],
  ])("has the visitor behind a trusted proxy that sends %s", async (sent, client) => {
    const answer = await router.ask("http://web.lan/", behindProxy(sent));

    expect([(await lineOf(answer))?.client, answer.seen?.["x-real-ip"]]).toEqual([client, client]);
  });

  it("has no query, cookie, password or token, and only root may read it", async () => {
    const headers = { cookie: "a=hidden", authorization: "Basic hidden", referer: "http://a/hidden" };
    const answer = await router.ask(`http://web.lan/reset/${TOKEN}/now;jsessionid=hidden?key=hidden`, {
      headers,
    });

    expect((await lineOf(answer))?.path).toBe("/reset/*/now");
    expect(logText()).not.toMatch(new RegExp(`hidden|${TOKEN}`));
    expect(files().map(({ path }) => statSync(path).mode & 0o777)).toEqual([0o600]);
    expect(statSync(pipe()).mode).toBe(constants.S_IFIFO | 0o600);
  });

  it("has the path of a request over HTTP/2", async () => {
    const socket = await router.connectTls("web.lan", "h2");
    const session = http2.connect("https://web.lan", { createConnection: () => socket });
    const [headers] = await once(session.request({ ":path": "/two?a=hidden" }).end().resume(), "response");
    session.close();

    expect(await lineOf({ headers })).toMatchObject({ host: "web.lan", path: "/two", replica: "web-1" });
  });

  it("gets one plain line for each request, whatever a visitor sends", async () => {
    const before = logged().length;
    const requests = [
      "GET /a HTTP/1.1\r\nHost: a\x1b[2J\x9b status=200 \r\n",
      "GET /\x1b[2J\x9b HTTP/1.1\r\nHost: web.lan\r\n",
      "GET /%0Atime%3D1 HTTP/1.1\r\nHost: a\r\n time=1\r\n",
      "GET http://ann:hidden@web.lan/b HTTP/1.1\r\nHost: web.lan\r\n",
      `GET ${"/long".repeat(5000)} HTTP/1.1\r\nHost: ${"a".repeat(5000)}\r\n`,
      "OPTIONS * HTTP/1.1\r\nHost: web.lan\r\n",
      "GET http://web.lan HTTP/1.1\r\nHost: web.lan\r\n",
      "GET /c HTTP/1.0\r\n",
      "\x16\x03\x01 nonsense",
    ];
    for (const text of requests) {
      const socket = await network.connect(80);
      socket.write(Buffer.from(`${text}Connection: close\r\n\r\n`, "latin1"));
      await socket.toArray();
    }

    await becomes(() => logged().length - before, requests.length);
    expect(
      logged()
        .slice(before)
        .map((one) => one?.client),
    ).toEqual(requests.map(() => "127.0.0.1"));
    expect(logText()).toMatch(/^(?:[ -~]{1,700}\n)+$/);
    expect(logText()).not.toContain("hidden");
  });

  it("leaves out a route without it and the router's own paths, but not a request without a route", async () => {
    await router.ask("http://web.lan/quiet/a");
    await router.ask("http://web.lan/.well-known/cdktf-mesos/health");

    expect(await lineOf(await router.ask("http://other.lan/"))).toMatchObject({
      status: "404",
      service: "-",
      replica: "-",
    });
    expect(logText()).not.toMatch(/quiet|cdktf-mesos/);
  });

  it("has a request that ends after a reload", async () => {
    const answer = router.ask("http://slow.lan/late");
    const [, response] = await once(slow, "request");
    await reload();
    response.writeHead(500).end();

    expect(await lineOf(await answer)).toMatchObject({ path: "/late", status: "500", replica: "slow-1" });
  });

  it("keeps a pipe full of whole lines while nothing reads it, and drops the rest without a failed request", async () => {
    log.stop();
    // The pipe has 256 pages, and each takes three such lines: HAProxy cuts a path at 1,024 bytes.
    const url = `http://other.lan/unread${"/long".repeat(390)}`;
    const answers = await router.machine.output(
      `curl --silent --noproxy '*' --resolve other.lan:80:127.0.0.1 '${url}?[1-900]'`,
    );
    await startLog();

    expect(answers.match(/No application/g)).toHaveLength(900);
    const kept = () => logged().filter((one) => one?.path.startsWith("/unread/")).length;
    await becomes(() => kept() >= 700, true);
    expect(await lineOf(await router.ask("http://web.lan/after"))).toMatchObject({ path: "/after" });
    expect(kept()).toBeLessThan(900);
    expect(
      logText()
        .split("\n")
        .slice(0, -1)
        .filter((line) => !parseLine(line)),
    ).toEqual([]);
  });

  it("goes on after a restart of HAProxy, and begins if HAProxy starts first", async () => {
    await restart();
    expect(await lineOf(await router.ask("http://web.lan/again"))).toMatchObject({ path: "/again" });

    log.stop();
    rmSync(pipe());
    await restart();
    const early = await router.ask("http://web.lan/early");
    await startLog();

    expect(statSync(pipe()).mode).toBe(constants.S_IFIFO | 0o600);
    expect(await lineOf(early)).toMatchObject({ path: "/early" });
  });

  it("is written nowhere by a HAProxy that was started without the pipe, which serves all the same", async () => {
    const { machine } = router;
    const name = "opt/cdktf-mesos/router/systemd/mesos-router.service";
    const unit = machine.read(name);
    const command = `exec haproxy -Ws -f $run/private/haproxy.cfg </dev/null >$run/journal 2>&1`;
    machine.write(name, `ExecStart=sh -c "${command}"\n`);
    try {
      await restart();
      await reload();

      expect(await statuses("http://web.lan/nowhere", [{}, {}])).toEqual([200, 200]);
      expect(machine.read("run/mesos-router/journal")).toContain("Loading success");
      expect(machine.read("run/mesos-router/journal") + logText()).not.toContain("nowhere");
    } finally {
      machine.write(name, unit);
      await restart();
    }
  });
});

describe("limits", () => {
  it("hold a client to its number, while others and its other paths lose nothing", async () => {
    const [bot, other] = [newClient(), newClient()];

    expect(await statuses("http://limited.lan/login", [bot, bot, other, bot, bot, other])).toEqual([
      200, 200, 200, 200, 429, 200,
    ]);
    const refused = await router.ask("http://limited.lan/login", bot);
    expect(refused.headers["retry-after"]).toBe("3600");
    expect(await lineOf(refused)).toMatchObject({ status: "429", service: "limited" });
    expect(await statuses("http://limited.lan/login-help", [bot])).toEqual([200]);
  });

  it("cover other spellings of a path, and ignore the addresses that a client claims", async () => {
    const bot = newClient();
    await statuses("http://limited.lan/login", [bot, bot, bot]);
    await statuses("http://limited.lan/api", [bot, bot]);
    const claiming = { ...bot, headers: { "x-forwarded-for": "192.0.2.9", "x-real-ip": "192.0.2.9" } };
    const spellings = {
      429: [
        "/login?a",
        "/LOGIN",
        "//login",
        "/%6cogin",
        "/login/",
        "/login;a",
        "/login.json",
        "/login%20",
        "/%2flogin",
        "/API",
        "//api/a",
        "/api;a",
      ],
      400: [
        "/./login",
        "/open/../login",
        "/open/%2e%2e/login",
        "/;a/login",
        "/open\\..\\login",
        "/login%00",
        "/%zz/../login",
      ],
    };

    for (const [status, paths] of Object.entries(spellings))
      for (const path of paths)
        expect([path, await statusOf(`http://Limited.lan.:80${path}`, claiming)]).toEqual([
          path,
          Number(status),
        ]);
  });

  it("count the visitor behind a trusted proxy, and an IPv6 /64 as one", async () => {
    const visitors = [
      "2001:db8::1",
      "2001:db8::2",
      "2001:db8::3",
      "2001:db8:0:1::1",
      "192.0.2.1",
      "::ffff:192.0.2.1",
      "192.0.2.1",
      "::ffff:192.0.2.2",
    ];

    expect(await statuses("http://limited.lan/api", visitors.map(behindProxy))).toEqual([
      200, 200, 429, 200, 200, 200, 429, 200,
    ]);
  });

  it("count only requests that pass all of them, and wrong passwords", async () => {
    const bot = newClient();

    expect(await statuses("http://both.lan/a", [bot, bot, bot, bot])).toEqual([200, 429, 429, 429]);
    expect(await statuses("http://both.lan/b", [bot, bot, bot, bot])).toEqual([200, 200, 200, 429]);
    expect(await statuses("http://login.lan/", [bot, bot, bot])).toEqual([401, 401, 429]);
  });

  it("reach a client whose body comes late over HTTP/2", async () => {
    const bot = newClient();
    await statuses("http://limited.lan/api", [bot, bot]);
    const socket = await router.connectTls("limited.lan", "h2", bot.from);
    const session = http2.connect("https://limited.lan", { createConnection: () => socket });
    const stream = session.request({ ":path": "/api", ":method": "POST" }).resume();
    const [answered, closed] = [once(stream, "response"), once(stream, "close")];
    await sleep(200);
    stream.end("body");
    const [[headers]] = await Promise.all([answered, closed]);
    session.close();

    expect([headers[":status"], stream.rstCode]).toEqual([429, http2.constants.NGHTTP2_NO_ERROR]);
  });

  it("let a client pass again after Retry-After", async () => {
    const bot = newClient();
    await becomes(() => statuses("http://brief.lan/", [bot, bot]), [expect.anything(), 429]);
    await sleep(2000);

    await becomes(() => statusOf("http://brief.lan/", bot), 200);
  });

  it("end a request whose answer takes too long", async () => {
    const answer = await router.ask("http://impatient.lan/");

    expect(await lineOf(answer)).toMatchObject({ status: "504", replica: "slow-1" });
  });
});

describe("blocks and maintenance", () => {
  const block = (target: string, environment?: string) =>
    ({ kind: "block", target, environment, until: LATER }) as const;

  it("block networks for all routes or for an environment, until the rule goes", async () => {
    await router.rule(
      block("127.0.6.0/24"),
      block("127.0.6.1", "staging"),
      block("127.0.5.1", "staging"),
      block("2001:db8:6::/48"),
    );
    const all = [
      { from: "127.0.6.1" },
      { from: "127.0.5.1" },
      behindProxy("127.0.6.2"),
      behindProxy("2001:db8:6::1"),
      behindProxy("2001:db8:7::1"),
      {},
    ];

    expect(await statuses("http://web.lan/", all)).toEqual([403, 200, 403, 403, 200, 200]);
    expect(await statuses("http://staging.lan/", all)).toEqual([403, 403, 403, 403, 200, 200]);
    await router.rule(block("2001:db8:6::/48"));
    expect(await statuses("http://staging.lan/", all)).toEqual([200, 200, 200, 403, 200, 200]);
  });

  it("keep a route in maintenance that has gone to another service, and all routes of a successor", async () => {
    const asked = ["web.lan/", "shop.example.com/", "staging.lan/"];
    const all = () => Promise.all(asked.map(async (url) => (await router.ask(`http://${url}`)).status));
    await router.rule({ kind: "maintenance", target: "old", entrances: ["web.lan"] });
    expect(await all()).toEqual([503, 200, 200]);

    await router.rule({ kind: "maintenance", target: "old", successors: ["web"] });
    expect(await all()).toEqual([503, 503, 200]);
  });

  it("show the page of maintenance to all but those who may pass, also after a reload", async () => {
    const allowed = ["127.0.4.0/24", "2001:db8:4::/64"];
    await router.rule(
      { kind: "maintenance", target: "web", allowed },
      { kind: "maintenance", target: "staging-web" },
      block("127.0.4.9"),
    );
    await reload();
    const all = [
      {},
      behindProxy("2001:db8:5::1"),
      { headers: { "x-forwarded-for": "127.0.4.1" } },
      { from: "127.0.4.1" },
      behindProxy("2001:db8:4::1"),
      { from: "127.0.4.9" },
    ];

    expect(await statuses("http://web.lan/", all)).toEqual([503, 503, 503, 200, 200, 403]);
    expect(await router.ask("http://web.lan/")).toMatchObject({
      body: "<p>100% back soon</p>",
      headers: { "retry-after": "60", "cache-control": "no-store", "x-maintenance": "1" },
    });
    expect((await router.ask("http://staging.lan/", { from: "127.0.4.1" })).body).toContain("maintenance");
    expect(await statusOf("http://limited.lan/open")).toBe(200);
  });

  it("may be 1,000 at a time", async () => {
    await router.rule(
      ...Array.from({ length: 950 }, (_, at) => block(`127.1.${at >> 8}.${at & 255}`)),
      ...Array.from({ length: 50 }, (_, at) => ({ kind: "maintenance", target: `service-${at}` }) as const),
    );

    expect(await statuses("http://web.lan/", [{ from: "127.1.3.7" }, {}])).toEqual([403, 200]);
  });

  it("let the challenges for certificates and the checks of load balancers through", async () => {
    await router.rule({ kind: "maintenance", target: "web" });
    const challenge = "/.well-known/acme-challenge/abc";

    expect((await router.ask(`http://shop.example.com${challenge}`)).body).toMatch(/^abc\./);
    expect((await router.ask(`http://web.lan${challenge}`)).copy).toBe("web");
    expect(await statusOf(`http://web.lan${challenge}/../../../a`)).toBe(503);
    expect(await statusOf(`http://web.lan${challenge}?rest_route=/posts`)).toBe(503);
    expect(await statusOf("http://web.lan/.well-known/cdktf-mesos/health")).toBe(200);
  });

  it("reach a connection that a replaced process has kept", async () => {
    const socket = await network.connect(80);
    socket.write("GET /.well-known/cdktf-mesos/health HTTP/1.1\r\nHost: web.lan\r\n\r\n");
    await once(socket, "data");
    await reload();
    await router.rule({ kind: "maintenance", target: "web" });
    socket.write("GET / HTTP/1.1\r\nHost: web.lan\r\nConnection: close\r\n\r\n");

    expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 503 /);
  });
});
