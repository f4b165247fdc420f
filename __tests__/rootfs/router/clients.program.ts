import { readFileSync, rmSync } from "node:fs";
import { LOG_FOLDER, parseLine } from "../../../machines/protocol/request-log";
import { startRequestLog } from "../../../machines/agent/request-log";
import { listFiles } from "../../../machines/agent/request-log/system/log-files";
import { openRouter } from "../../../machines/agent/routes/router";
import { clientOf } from "../../../simulation/rehearsal/router/traffic";
import { PrivateNetwork } from "./private-network";
import { becomes } from "./router-machine";
import { RunningRouter } from "./running-router";

const port = 3000;
const [ANN, ANNS_PHONE, BOB, STRANGER] = ["2001:db8:1::1", "2001:db8:1::2", "2001:db8:2::1", "3fff::1"];
const PROXY = "2001:db8:9::1";
/** HAProxy would take them for 127.0.7.1, and for the trusted 127.0.9.1. */
const [SIX_TO_FOUR, FALSE_PROXY] = ["2002:7f00:701::1", "2002:7f00:901::1"];
const SETTINGS = {
  // The last two are values from Terraform.
  ipv6Cidrs: ["2001:db8::/32", "2002::/16", "127.0.0.0/8", "no: network"],
  trustedProxies: [`${PROXY}/128`, "127.0.9.0/24", "198.51.100.0/24"],
  edgeProxies: ["127.0.10.0/24", "203.0.113.0/24"],
};

let network: PrivateNetwork;
let router: RunningRouter;
let log: ReturnType<typeof startRequestLog>;

async function statuses(url: string, ...clients: string[]): Promise<unknown[]> {
  const found = [];
  for (const from of clients) found.push((await router.ask(url, { from }).catch(() => undefined))?.status);
  return found;
}

function logged(id: unknown) {
  return listFiles(router.machine.directory + LOG_FOLDER)
    .flatMap(({ path }) => readFileSync(path, "latin1").split("\n").map(parseLine))
    .find((line) => line?.id === id);
}

function configure(settings: object): Promise<void> {
  router.machine.settings(settings);
  return router.restart();
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy", "lego");
  router = new RunningRouter(network, SETTINGS);
  const addresses = [ANN, ANNS_PHONE, BOB, STRANGER, PROXY, SIX_TO_FOUR, FALSE_PROXY];
  await router.machine.output(addresses.map((one) => `ip address add ${one} dev lo nodad`).join("\n"));
  const { stdout } = await router.machine.accept("web", [
    { port },
    { host: "shop.example.com", port },
    { host: "four.lan", port, cidrs: ["127.0.7.0/24"] },
    { host: "six.lan", port, cidrs: ["::/0"] },
    { host: "all.lan", port, cidrs: ["0.0.0.0/0"] },
    { host: "ann.lan", port, cidrs: ["0.0.0.0/0", "2001:db8:1::/48"] },
    { host: "limited.lan", port, rateLimits: [{ requests: 1, periodSec: 3600 }] },
  ]);
  await router.startCopy("web", "127.0.1.1", port);
  log = startRequestLog(openRouter(router.agent));
  await router.use([`web 127.0.1.1 ${port} web-1`]);
  await router.serve(stdout);
});
afterAll(() => {
  log?.stop();
  network?.remove();
  router?.machine.remove();
});

describe("visitors over IPv6", () => {
  afterEach(() => router.rule());

  it.each(["http", "https"])("get routes by %s only from the router's IPv6 networks", async (scheme) => {
    expect(await statuses(`${scheme}://a.lan/`, ANN, STRANGER, "127.0.7.1")).toEqual([200, 404, 200]);
  });

  it.each(["cdktf-mesos/health", "acme-challenge/token"])(
    "get /.well-known/%s from everywhere",
    async (path) => {
      expect(await statuses(`http://shop.example.com/.well-known/${path}`, STRANGER)).toEqual([200]);
    },
  );

  it.each([
    ["four", [200, 403, 403, 403]],
    ["six", [403, 200, 200, 200]],
    ["all", [200, 200, 200, 200]],
    ["ann", [200, 200, 403, 403]],
  ])("are kept apart from IPv4 by the cidrs of the route %s", async (name, expected) => {
    expect(await statuses(`http://${name}.lan/`, "127.0.7.1", ANN, BOB, SIX_TO_FOUR)).toEqual(expected);
  });

  it("share a limit with their /64", async () => {
    expect(await statuses("http://limited.lan/", ANN, ANNS_PHONE, BOB, "127.0.7.1")).toEqual([
      200, 429, 200, 200,
    ]);
  });

  it("are blocked, but not by an IPv4 network", async () => {
    await router.rule({ kind: "block", target: "2001:db8:1::/64" }, { kind: "block", target: "127.0.7.1" });

    expect(await statuses("http://a.lan/", ANN, BOB, "127.0.7.1", SIX_TO_FOUR)).toEqual([403, 200, 403, 200]);
  });

  it("pass a maintenance only from its IPv6 networks", async () => {
    await router.rule({ kind: "maintenance", target: "web", allowed: [ANN, "127.0.7.1"] });

    expect(await statuses("http://a.lan/", ANN, BOB, "127.0.7.1", SIX_TO_FOUR)).toEqual([200, 503, 200, 503]);
  });

  it.each([
    [ANN, ANN],
    [FALSE_PROXY, FALSE_PROXY],
    [PROXY, "192.0.2.1"],
  ])("from %s are %s to the task and in the log", async (from, client) => {
    const headers = { "x-forwarded-for": "192.0.2.1" };
    const { seen = {} } = await router.ask("http://[2001:DB8::1]:80/", { from, headers });

    expect(seen).toMatchObject({ "x-forwarded-for": client, "x-forwarded-host": "[2001:DB8::1]:80" });
    await becomes(
      () => logged(seen["x-request-id"]),
      expect.objectContaining({ client, host: "[2001:db8::1]" }),
    );
  });
});

describe("the client behind proxies", () => {
  const [OWN, EDGE] = ["127.0.9.1", "127.0.10.1"];

  it.each([
    [OWN, ["192.0.2.5, 198.51.100.7"], "192.0.2.5"],
    [OWN, ["[2001:db8::5]:51000"], "2001:db8::5"],
    [OWN, ["192.0.2.66, 192.0.2.5:443,198.51.100.7:80 , [2001:DB8:9::1]"], "192.0.2.5"],
    [OWN, ["192.0.2.66", "192.0.2.5", "::ffff:198.51.100.7"], "192.0.2.5"],
    [OWN, ["[::FFFF:192.0.2.5]:1, ::ffff:c633:6407"], "192.0.2.5"],
    [OWN, ["198.51.100.8, 198.51.100.7"], "198.51.100.8"],
    [OWN, [`192.0.2.66, ${FALSE_PROXY}`], FALSE_PROXY],
    // The visitor has sent the beginning.
    [OWN, ['192.0.2.66 ", 192.0.2.5, 198.51.100.7'], "192.0.2.5"],
    [OWN, [`${"192.0.2.66, ".repeat(50)}192.0.2.5`], "192.0.2.5"],
    [OWN, ["192.0.2.66, unknown, 198.51.100.7"], "198.51.100.7"],
    [OWN, ["192.0.2.66, , 198.51.100.7"], "198.51.100.7"],
    ["127.0.7.1", ["192.0.2.66, 198.51.100.7"], "127.0.7.1"],
    // A visitor may be in the networks of Cloudflare or the VPC.
    [EDGE, ["192.0.2.66, 203.0.113.5"], "203.0.113.5"],
    [EDGE, ["192.0.2.5, 198.51.100.7"], "192.0.2.5"],
    [OWN, ["192.0.2.5, 203.0.113.7"], "192.0.2.5"],
    [OWN, ["192.0.2.66, 203.0.113.5, 203.0.113.7"], "203.0.113.5"],
  ])("from %s with X-Forwarded-For %j is %s, also in a rehearsal", async (from, lines, client) => {
    const { seen } = await router.ask("http://a.lan/", { from, headers: { "x-forwarded-for": lines } });

    expect(seen?.["x-real-ip"]).toBe(client);
    expect(clientOf(from, lines.join(", "), SETTINGS)).toBe(client);
  });
});

describe("the router listens only on IPv4", () => {
  afterEach(() => configure(SETTINGS));

  it.each([{}, { ipv6Cidrs: ["127.0.0.0/8"] }])("with the settings %j", async (settings) => {
    await configure(settings);

    await becomes(() => statuses("http://a.lan/", ANN, "127.0.7.1"), [undefined, 200]);
  });

  it("on a kernel without IPv6", async () => {
    rmSync(router.machine.path("proc/net/if_inet6"));
    await router.restart().finally(() => router.machine.write("proc/net/if_inet6", ""));

    await becomes(() => statuses("http://a.lan/", ANN, "127.0.7.1"), [undefined, 200]);
  });
});
