import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { Token } from "cdktf";
import { RouteCertificate } from "../../../lib/task/properties/route-certificate";
import { PathMatch, type TaskRoute } from "../../../lib/task/properties/task-route";
import { isLoggedIn, leavesPath, redirectOf, taskUrl } from "../../../simulation/rehearsal/router/changes";
import { findRoute, isAmbiguous, parseRoutes, type Route } from "../../../simulation/rehearsal/router/routes";
import { PrivateNetwork } from "./private-network";
import { type Asking, RunningRouter } from "./running-router";

const { PREFIX, EXACT } = PathMatch;
const PASSWORD = "a pä:ssword of more than 16 bytes";
const ODD = `a  "b" 'c' \${HOME} %[src] 100% \\1 # if`;
const TOKEN = Token.asString({ secret: true });

const output = (program: string, ...args: string[]) => execFileSync(program, args).toString().trim();
const HASHES = {
  apr1: output("openssl", "passwd", "-apr1", PASSWORD),
  md5: output("openssl", "passwd", "-1", PASSWORD),
  "-o'#}": output("openssl", "passwd", "-6", PASSWORD),
  bcrypt: output("perl", "-e", "print crypt($ARGV[0], $ARGV[1])", PASSWORD, `$2y$05$${"e".repeat(22)}`),
  sha1: `{SHA}${createHash("sha1").update(PASSWORD).digest("base64")}`,
};
const htpasswd = ["# staff", ...Object.entries(HASHES).map((user) => user.join(":")), ""].join("\r\n");

const ROUTES: TaskRoute[] = [
  { host: "paths.lan", path: "/api", taskPath: "/" },
  { host: "paths.lan", path: "/v1.0", taskPath: "/old" },
  { host: "paths.lan", path: "/doc", pathMatch: PREFIX },
  { host: "paths.lan", path: "/img", pathMatch: PREFIX, taskPath: "/static/" },
  { host: "paths.lan", path: "/below/", pathMatch: PREFIX },
  { host: "paths.lan", path: "/", pathMatch: EXACT },
  { host: "added.lan", taskPath: "/site" },
  { host: "limits.lan", redirects: [{ pattern: "^.*", location: "/unlimited" }] },
  { host: "limits.lan", path: "/login", rateLimits: [{ requests: 100 }] },
  { host: "office.lan" },
  { host: "office.lan", path: "/admin", pathMatch: PREFIX, cidrs: ["127.0.5.0/24"] },
  {
    host: "users.lan",
    htpasswd,
    certificate: RouteCertificate.none(),
    requestHeaders: { Authorization: "" },
  },
  { host: "users.lan", path: "/public" },
  {
    host: "others.lan",
    certificate: RouteCertificate.none(),
    htpasswd: `apr1:${output("openssl", "passwd", "-apr1", "another")}`,
  },
  {
    host: "headers.lan",
    requestHeaders: { "X-Odd": ODD, "X-Key": TOKEN, "X-Forwarded-Proto": "https", user: "ann" },
    responseHeaders: { "X-Odd": ODD, Cookies: "" },
    compress: true,
  },
  {
    host: "moves.lan",
    redirects: [
      { pattern: "^https?://(?:www\\.)?(.+)", location: "http://$1" },
      {
        pattern: "^https?://([^/]+)/\\.well-known/(?:card|cal)dav$",
        location: "https://$1/dav",
        permanent: true,
      },
      { pattern: "/old/(x)?(.*)", location: "/n%20w/$1$2" },
    ],
  },
];

let network: PrivateNetwork;
let router: RunningRouter;
let line: string;

/** The URL that the task gets, or else the status and where it redirects. */
async function outcome(url: string, asking?: Asking): Promise<string> {
  const { status, headers } = await router.ask(`http://${url}`, asking);
  return String(headers.url ?? `${status} ${headers.location ?? ""}`.trim());
}

function simulated(address: string): string {
  const [, host = "", url = ""] = /^([^/]+)(.*)/.exec(address) ?? [];
  const route = findRoute(parseRoutes(line), host, url);
  if (isAmbiguous(parseRoutes(line), host, url) || (route && leavesPath(route, url))) return "400";
  return route === undefined ? "404" : (redirectOf(route, host, url)?.join(" ") ?? taskUrl(route, url));
}

const login = (user: string, password: string) => ({
  headers: { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}` },
});

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy");
  router = new RunningRouter(network, {});
  const routes = ROUTES.map((route) => ({ ...route, port: 3000 }));
  const { stdout, stderr } = await router.machine.accept("web", routes, "", { [TOKEN]: "the key" });
  expect(stderr).toBe("");
  line = stdout;
  await router.startCopy("web", "127.0.1.1", 3000);
  await router.use(["web 127.0.1.1 3000 web-1"]);
  await router.serve(line);
});

afterAll(() => {
  network?.remove();
  router?.machine.remove();
});

describe("a route that changes requests", () => {
  it.each([
    ["paths.lan/api", "/"],
    ["paths.lan/api?a=b", "/?a=b"],
    ["paths.lan/api/a%2Fb/?c", "/a%2Fb/?c"],
    ["paths.lan/apis", "404"],
    ["paths.lan/v1.0/a", "/old/a"],
    ["paths.lan/docs.json", "/docs.json"],
    ["paths.lan/below", "404"],
    ["paths.lan/below/a", "/below/a"],
    ["paths.lan/?a", "/?a"],
    ["added.lan/", "/site/"],
    ["moves.lan/.well-known/caldav", "308 https://moves.lan/dav"],
    ["moves.lan/old/a,b?c=%41", "307 /n%20w/a,b?c=%41"],
    ["moves.lan/other", "/other"],
    ["limits.lan/logins", "307 /unlimited"],
    ["limits.lan//LOGIN/", "//LOGIN/"],
    ["limits.lan/%6cogin;a", "/%6cogin;a"],
    ["limits.lan/a/../login", "400"],
  ])("turns %s into %s, as the simulated router does", async (url, expected) => {
    expect([await outcome(url), simulated(url)]).toEqual([expected, expected]);
  });

  it.each([
    "paths.lan/doc/../private",
    "paths.lan/doc/%2E%2e%2fprivate",
    "paths.lan/img../private",
    "paths.lan/%61pi/a",
    "added.lan/../private",
    "users.lan/public/../private",
  ])("refuses %s, which would leave its path", async (url) => {
    expect([await outcome(url), simulated(url)]).toEqual(["400", "400"]);
  });

  it("guards all that begins with a prefix", async () => {
    expect(await outcome("office.lan/Admin.php")).toBe("403");
    expect(await outcome("office.lan/admin.php", { from: "127.0.5.1" })).toBe("/admin.php");
  });

  it("sets and removes headers, and compresses", async () => {
    const sent = { "x-key": "mine", "accept-encoding": "gzip" };
    const { seen, headers } = await router.ask("http://headers.lan/", { headers: sent });
    expect(seen).toMatchObject({
      "x-odd": ODD,
      "x-key": "the key",
      "x-forwarded-proto": "https",
      user: "ann",
    });
    expect([headers["x-odd"], headers.cookies, headers["content-encoding"]]).toEqual([
      ODD,
      undefined,
      "gzip",
    ]);
  });

  it.each(Object.keys(HASHES))("lets the user %s in with the right password only", async (user) => {
    const route = findRoute(parseRoutes(line), "users.lan", "/") as Route;
    for (const password of ["wrong", PASSWORD, PASSWORD, "", `${PASSWORD}x`, "x".repeat(300)]) {
      const asking = login(user, password);
      const { status, seen } = await router.ask("http://users.lan/", asking);
      expect([status, seen?.authorization]).toEqual([password === PASSWORD ? 200 : 401, undefined]);
      expect(isLoggedIn(route, asking.headers.authorization)).toBe(password === PASSWORD);
    }
    expect(await outcome("others.lan/", login(user, PASSWORD))).toBe("401");
  });

  it("asks strangers to log in", async () => {
    for (const asking of [{}, login("nobody", PASSWORD), { headers: { authorization: "Bearer x" } }])
      expect(await outcome("users.lan/", asking)).toBe("401");
  });

  it.each<[TaskRoute, string]>([
    [{ htpasswd: "ann:canary" }, "htpasswd must have 1 to 100 lines"],
    [{ htpasswd: "\n" }, "htpasswd must have 1 to 100 lines"],
    [{ htpasswd: `canary:${HASHES.bcrypt.replace("$05", () => "$15")}` }, "up to cost 12"],
    [{ requestHeaders: { A: TOKEN } }, "requestHeaders must be at most 3000 bytes of printable ASCII"],
    [{ compress: true, cidrs: ["all"] }, "must be networks"],
  ])("is refused by the masters if a value from Terraform is wrong (%#)", async (route, text) => {
    const { code, stderr } = await router.machine.accept("web", [route], "", { [TOKEN]: "canary\n" });
    expect([code, stderr]).toEqual([1, expect.stringContaining(text)]);
    expect(stderr).not.toContain("canary");
  });
});
