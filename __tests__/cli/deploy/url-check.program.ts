/** The real curl and resolver, against servers of this test. Every request is sent to one of their ports, whatever its URL is. */
import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { type AddressInfo, connect, isIPv4, type Server } from "node:net";
import { join } from "node:path";
import { decode } from "dns-packet";
import { proxySites } from "../../../lib/contracts/proxy-sites";
import { checkUrls } from "../../../cli/deploy/url-check";
import { allowedNetwork, curl, lookUp, type Network } from "../../../cli/deploy/url-check/network";
import type { Site } from "../../../cli/deploy/url-check/site";
import { makeCertificate } from "../../../simulation/lab/certificate";
import { encode, NXDOMAIN } from "../../../simulation/mesos/dns/dns-server";
import { joinSockets } from "../../../simulation/project/forward-port";
import { writeProject } from "../../compose/projects";
import { NO_ROUTE_HEADER, REPLICAS_HEADER } from "../../../lib/contracts/router";
import { MAINTENANCE_HEADER } from "../../../lib/contracts/traffic-rules";

const [CLUSTER, OLD_SERVER, CDN] = ["192.0.2.1", "192.0.2.2", "192.0.2.3"];
const RECORDS: Record<string, string[]> = {
  "blog.test": [CLUSTER],
  "new.test": [CLUSTER],
  "old.test": [OLD_SERVER],
  "cdn.test": [CDN],
  "both.test": [CLUSTER, "2001:db8::1"],
};
const ANSWERS: Record<string, [number, string, http.OutgoingHttpHeaders?]> = {
  "/.well-known/cdktf-mesos/state": [200, "router 1 2 3\n", { [REPLICAS_HEADER]: "none" }],
  "/private": [403, "<h1>403 Forbidden</h1>\nRequest forbidden by administrative rules."],
  "/login": [403, "Please log in"],
  "/away": [302, ""],
  "/large": [200, "a".repeat(1_000_000)],
  "/down": [503, ""],
  "/closed": [503, "", { [MAINTENANCE_HEADER]: 1 }],
  "/pending": [404, "No application has this address.\n", { [NO_ROUTE_HEADER]: 1 }],
};

const requested: string[] = [];
const router: http.RequestListener = ({ url = "", headers }, response) => {
  requested.push(`${headers.host}${url}`);
  const [status, body, own] = ANSWERS[url] ?? [200, "page"];
  if (url === "/crash") response.destroy();
  else response.writeHead(status, { Location: "/down", ...own }).end(body);
};
const certificate = makeCertificate(["blog.test", "old.test", "cdn.test"], writeProject({}));
const TRUST = ["--cacert", join(writeProject({ ca: certificate.cert }), "ca")];
const servers = {
  plain: http.createServer(router),
  secure: https.createServer(certificate, router),
  old: https.createServer(certificate, (_, response) => response.end("the old site")),
  silent: http
    .createServer()
    .removeAllListeners("connection")
    .on("connection", (socket) => socket.on("error", () => undefined).resume()),
  proxy: http.createServer().on("connect", (_, socket) => {
    socket.write("HTTP/1.1 200 Connection established\r\n\r\n");
    joinSockets(socket, connect(portOf(servers.secure), "127.0.0.1"));
  }),
};
const dns = createSocket("udp4", (message, { port, address }) => {
  const query = decode(message);
  const { name = "", type = "A" } = query.questions?.[0] ?? {};
  const found = (RECORDS[name] ?? []).filter((data) => isIPv4(data) === (type === "A"));
  const answers = found.map((data) => ({ name, type: type as "A", data }));
  dns.send(encode(query, answers, name in RECORDS ? 0 : NXDOMAIN), port, address);
});

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

beforeAll(async () => {
  for (const server of Object.values(servers)) await once(server.listen(0, "127.0.0.1"), "listening");
  await once(dns.bind(0, "127.0.0.1"), "listening");
});
afterAll(() => [dns, ...Object.values(servers)].forEach((server) => server.close()));
afterEach(() => jest.restoreAllMocks());

/** @param blocked ports at which nothing answers */
function network(blocked: readonly number[]): Network {
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${dns.address().port}`]);
  return {
    lookUp: (name) => lookUp(name, resolver),
    request: async (url, options = []) => {
      const [address] = await lookUp(new URL(url).hostname, resolver);
      // curl cannot be given a DNS server
      if (address === undefined) return { code: 6, text: "", error: "Could not resolve host" };
      const [port, own] = url.startsWith("https:") ? [443, servers.secure] : [80, servers.plain];
      const server = address === OLD_SERVER ? servers.old : blocked.includes(port) ? servers.silent : own;
      const limit = server === servers.silent ? ["--max-time", "0.05"] : [];
      return curl(url, [
        ...options,
        ...TRUST,
        ...limit,
        "--noproxy",
        "*",
        "--connect-to",
        `::127.0.0.1:${portOf(server)}`,
      ]);
    },
  };
}

function site(routes: string, more: Partial<Site> = {}): Site {
  return {
    routes: routes.split(" ").map((route) => ({ route, hasCertificate: true })),
    fronts: [`http://${CLUSTER}`],
    agents: [CLUSTER],
    isOnAws: false,
    cidrs: ["0.0.0.0/0"],
    uncertified: new Map(),
    ownAddress: async () => "198.51.100.4",
    ipv6Addresses: async () => [],
    ...more,
  };
}

const MINE = ["198.51.100.0/24"];

it.each<[string, number[], RegExp]>([
  ["blog.test", [80], /^$/],
  ["blog.test", [443], /198.51.100.4 is in portCidrs, .* open TCP port 443/],
  ["new.test", [], /caddy answers, but has no certificate .* only if portCidrs has 0.0.0.0/],
  ["cdn.test", [], /router answers in place of caddy. Check that portCidrs has 198.51.100.4/],
])("checks %s at a file's own proxy, with the ports %j blocked", async (host, blocked, warning) => {
  const routes = proxySites(
    [80, 443].map((port) => ({ port, protocol: "tcp", task: "caddy", cidrs: MINE, hosts: [host] })),
  );
  const real = network(blocked);
  // a proxy lacks the router's own paths
  const request: Network["request"] = (url, options) =>
    real.request(host === "cdn.test" ? url : new URL(url).origin, options);
  const { warnings, hints } = await checkUrls(site("", { routes }), { ...real, request });

  expect(warnings.join()).toMatch(warning);
  expect(hints.join()).toContain("add that address to portCidrs");
});

it("names a page in maintenance, without a warning", async () => {
  expect(await checkUrls(site("blog.test blog.test/closed"), network([]))).toEqual({
    warnings: [],
    hints: [],
    maintenance: expect.stringContaining("maintenance is on for https://blog.test/closed; to end it"),
  });
});

it("is silent if the application answers, also behind a CDN", async () => {
  const routes = "blog.test cdn.test *.blog.test */login */away */large";

  expect(await checkUrls(site(routes), network([]))).toEqual({ warnings: [], hints: [] });
});

it.each<[string, number[], RegExp, Partial<Site>]>([
  [
    "blog.test",
    [443],
    /Most likely, your provider's firewall .* open TCP port 443 there\.$/,
    { cidrs: MINE },
  ],
  ["blog.test blog.test/a", [80, 443], /blog.test, https:\S+\/a\n.*open TCP ports 80 and 443 there\.$/, {}],
  ["*", [80], /198.51.100.4 is in router.cidrs, .* provider's firewall/, { cidrs: MINE }],
  ["*", [80], /198.51.100.4 is not in router.cidrs/, { cidrs: ["203.0.113.0/24"] }],
  [
    "*",
    [80],
    /cidrs .* allow your address. If they do/,
    { cidrs: MINE, ownAddress: () => Promise.reject(new Error("ssh")) },
  ],
  [
    "*",
    [80],
    /shop_cidrs.* new load balancer/,
    { routes: [], hasFront: true, isOnAws: true, cidrs: undefined },
  ],
  [
    "none.test",
    [443],
    /no address for none.test. Add an A record .* 192.0.2.1.*\n.*port 443 of 192.0.2.1/,
    {},
  ],
  ["old.test", [], /points old.test to 192.0.2.2, .* is at 192.0.2.1\.$/, {}],
  ["both.test", [], /also points both.test to 2001:db8::1.*\n.*certificate/, {}],
  ["both.test", [], /^[^\n]*\n[^\n]*certificate[^\n]*$/, { ipv6Addresses: async () => ["2001:db8::1"] }],
  ["both.test", [], /also points both.test to 2001:db8::1/, { ipv6Addresses: async () => ["2001:db8::2"] }],
  ["both.test", [], /^[^\n]*\n[^\n]*certificate[^\n]*$/, { fronts: ["http://both.test"] }],
  ["new.test", [], /test\n.*not accept the certificate .* on order/, {}],
  [
    "new.test",
    [80],
    /port 80 there.\n.*no certificate yet \(timeout\)/,
    { uncertified: new Map([["new.test", "timeout"]]) },
  ],
  ["blog.test/private", [], /route's cidrs .* add 198.51.100.4 to them. If .* router.routeCidrs/, {}],
  [
    "blog.test/private",
    [],
    /cluster's router.routeCidrs .* add 198.51.100.4 to them.$/,
    { routeCidrs: MINE },
  ],
  ["*/down", [], /status 503/, {}],
  ["*/pending", [], /does not have this route/, {}],
  ["*/crash", [], /router answers, but the application does not/, {}],
])("explains %s with the ports %j blocked: %s", async (routes, blocked, cause, more) => {
  expect((await checkUrls(site(routes, more), network(blocked))).warnings).toEqual([
    expect.stringMatching(cause),
  ]);
});

it.each([
  [{ cidrs: MINE }, /times out, .* Private Relay .* router.cidrs/],
  [{ routes: [{ route: "*", hasCertificate: false, cidrs: MINE }] }, /gets 403, .* the route's cidrs/],
  [{ routeCidrs: MINE }, /gets 403, .* router.routeCidrs/],
])("hints at the browser's address with %j", async (more, hint) => {
  expect(await checkUrls(site("*", more), network([]))).toEqual({
    warnings: [],
    hints: [expect.stringMatching(hint)],
  });
});

it("does not take the answer of a proxy for that of the page", async () => {
  const options = [...TRUST, "--noproxy", "", "--proxy", `http://127.0.0.1:${portOf(servers.proxy)}`];

  expect(await curl("https://blog.test/down", options)).toMatchObject({ status: 503 });
  expect(await curl("https://new.test", options)).toMatchObject({ status: undefined, code: 60 });
});

it.each([
  { CDKTF_MESOS_URL_CHECK: "off" },
  { SIMULATED_AWS_ACCOUNT: "true" },
  { SIMULATED_AWS_ACCOUNT: "true", CDKTF_MESOS_URL: "http://192.0.2.1:80" },
  { TF_REATTACH_PROVIDERS: "{}" },
])("has no network with %j", (env) => {
  jest.replaceProperty(process, "env", env);

  expect(allowedNetwork()).toBeUndefined();
});

it("sends all requests of a simulation to its own port", async () => {
  const url = `http://127.0.0.1:${portOf(servers.plain)}`;
  jest.replaceProperty(process, "env", {
    PATH: process.env.PATH,
    SIMULATED_AWS_ACCOUNT: "true",
    CDKTF_MESOS_URL: url,
  });
  // a server of this test, in case the request goes where its URL says
  const route = `127.0.0.1:${portOf(servers.old)}/simulated`;

  const { warnings } = await checkUrls(site(route, { fronts: [url] }), allowedNetwork() as Network);

  expect([warnings, requested.includes(route)]).toEqual([[], true]);
});

it("an internal load balancer that is out of reach gets a hint, unless it must answer", async () => {
  const fronts = ["http://inner.test"];
  const inner = {
    routes: [],
    fronts,
    internalFronts: fronts,
    hasFront: true,
    agents: [],
    isOnAws: true,
    uncertified: new Map<string, string>(),
    ownAddress: async () => undefined,
    ipv6Addresses: async () => [],
  };
  const outside: Network = {
    request: async () => ({ code: 28, text: "", error: "" }),
    lookUp: async () => [],
  };
  const cause = [expect.stringContaining("http://inner.test\n  The load balancer is internal")];

  expect(await checkUrls(inner, outside)).toEqual({ warnings: [], hints: cause });
  expect(await checkUrls({ ...inner, needsInternal: true }, outside)).toEqual({ warnings: cause, hints: [] });
});
