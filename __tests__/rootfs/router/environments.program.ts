import { findRoute, parseRoutes } from "../../../simulation/rehearsal/router/routes";
import { PrivateNetwork } from "./private-network";
import { RunningRouter } from "./running-router";

const port = 3000;
const environments = ["dev", "eu", "pr-*", "staging"];

/** The routes of production's `web` and `shops`, of the open preview `pr-1`, and of staging. */
const TASKS = {
  web: [{ environments }, { host: "pr-news.example.com" }],
  shops: [
    { host: "*.shops.lan", environments },
    { host: "*.dev.example.org", environments },
  ],
  "pr-1-web": [{ host: "pr-1.example.com" }, { host: "api.pr-1.example.com", path: "/v1" }],
  "staging-web": [{ host: "*.staging.example.com" }],
};
const LINES = Object.entries(TASKS)
  .map(([task, own]) => {
    const routes = own.map((route) => ({ path: "", port, certificate: "none", ...route }));
    return `${task} ${JSON.stringify({ copies: 1, routes })}\n`;
  })
  .join("");

let network: PrivateNetwork;
let router: RunningRouter;

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy");
  router = new RunningRouter(network, {});
  const copies = Object.keys(TASKS).map((task, index) => [task, `127.0.1.${index + 1}`] as const);
  for (const [task, address] of copies) await router.startCopy(task, address, port);
  await router.use(copies.map(([task, address]) => `${task} ${address} ${port} ${task}-1`));
  await router.serve(LINES);
});

afterAll(() => {
  network?.remove();
  router?.machine.remove();
});

describe("beside production's routes for any host, in HAProxy and in a rehearsal", () => {
  it.each([
    [
      404,
      "pr-2.example.com PR-2.Example.com.:80 api.pr-2.example.com blog-pr-2-api.example.co.uk pr-2.lan pr-2",
    ],
    [404, "pr-fix-login.example.com pr-authentication-fix.example.com pr-fix-login.shops.lan"],
    [404, "staging.example.com example-staging.com staging dev.blog.dev"],
    [404, "pr-2.shops.lan a-staging.shops.lan api.pr-1.example.com"],
    ["pr-1-web", "pr-1.example.com"],
    ["staging-web", "a.staging.example.com"],
    ["shops", "a.shops.lan a.dev.example.org"],
    ["web", "192.0.2.1 [2001:db8::1] example.com pr.example.com spr-2.example.com staging2.example.com"],
    [
      "web",
      "blog.dev pr-agency.com www.pr-agency.co.uk lb-1.eu-west-1.elb.amazonaws.com pr-news.example.com",
    ],
  ])("%s answers for %s", async (expected, hosts) => {
    for (const host of hosts.split(" ")) {
      const { copy, status } = await router.ask(`http://${host}/`);
      const rehearsed = findRoute(parseRoutes(LINES), host, "/")?.task ?? 404;

      expect([host, copy ?? status, rehearsed]).toEqual([host, expected, expected]);
    }
  });
});
