import { TerraformStack, TerraformVariable } from "cdktf";
import { type Cluster, clustersOf } from "../../../../cli/inspect/clusters";
import { resultsFromOutside, reachPage, wayLines } from "../../../../cli/inspect/reach";
import type { Template } from "../../../../client/stacks/template";
import { HostCluster, MesosCluster, MesosTask } from "../../../../lib";
import { testApp } from "../../../support/stacks";

const OFFICE = "192.0.2.0/24";

/** Own hosts, with a task in their stack and one in another. */
function ownHosts(): Cluster {
  const app = testApp();
  const [home, other] = [new TerraformStack(app, "home"), new TerraformStack(app, "other")];
  const [hosts, ssh] = [[{ host: "192.0.2.1" }], { privateKeyFile: "/keys/own" }];
  const router = { cidrs: ["0.0.0.0/0"], routeCidrs: [OFFICE] };
  const cluster = new HostCluster(home, "Cluster", {
    clusterName: "demo",
    masters: hosts,
    agents: hosts,
    ssh,
    router,
  });
  cluster.allowToAgents(
    "Own",
    9000,
    new TerraformVariable(home, "nets", { type: "list(string)" }).listValue,
    "a test",
  );
  new MesosTask(home, "Web", {
    cluster,
    taskName: "web",
    image: "any:1",
    routes: [
      { port: 80, cidrs: ["0.0.0.0/0"], rateLimits: [{ requests: 5, periodSec: 60, path: "/login" }] },
      { port: 81, path: "/admin" },
      { port: 82, host: "v6.example.com", cidrs: ["2001:db8::/32"] },
    ],
    publishedPorts: [{ port: 2525, taskPort: 25, cidrs: [OFFICE] }],
  });
  const imported = MesosCluster.fromCluster(other, "Cluster", cluster);
  new MesosTask(other, "Tool", {
    cluster: imported,
    taskName: "tool",
    image: "any:1",
    hostPorts: [9000, 9001],
  });
  const stacks = [home, other].map((stack) => ({
    name: stack.node.id,
    dependencies: [],
    template: JSON.parse(JSON.stringify(stack.toTerraform())) as Template,
  }));
  return clustersOf(stacks)[0] as Cluster;
}

const cluster = ownHosts();

it("lists the ways to own hosts from all stacks, with their guards", () => {
  expect(wayLines(cluster)).toEqual([
    "cluster demo: the ways from outside",
    `all stacks: default for routes without cidrs: open to ${OFFICE}`,
    "all stacks: host port tcp 9000: open to var.nets",
    "all stacks: ports 80 and 443 of the routers: open to EVERYONE (0.0.0.0/0)",
    "hosts: SSH, ping, DHCP and, with several hosts, Weave: open to EVERYONE",
    "tool: host port tcp 9000: open to var.nets",
    "tool: host port tcp 9001: closed",
    `web: published port tcp 2525 to its port 25: open to ${OFFICE}`,
    "web: route * to its port 80: open to EVERYONE (0.0.0.0/0), with a rate limit on some requests, except */admin (has its own networks), v6.example.com (has its own networks)",
    `web: route */admin to its port 81: open to ${OFFICE}, except v6.example.com (has its own networks)`,
    "web: route v6.example.com to its port 82: closed, because it admits only 2001:db8::/32, and router.cidrs has no IPv6 network",
  ]);
});

it("has no empty diagram in the page of own hosts", () => {
  expect(reachPage([], wayLines(cluster))).toMatch(/^```text\ncluster demo: /);
});

it("says where a published port leads, if the question names that port", () => {
  expect(resultsFromOutside(cluster, { name: "web", port: 2525, protocol: "tcp" })[0]?.lines[1]).toBe(
    `  web: published port tcp 2525 to its port 25: open to ${OFFICE}; ask for it with --to web:25`,
  );
});

it.each([
  ["web", 25, "allowed"],
  ["web", 2525, "dropped"],
  ["tool", 9000, "allowed"],
  ["tool", 9001, "dropped"],
])("a connection from outside to %s:%i is %s", (name, port, outcome) => {
  expect(resultsFromOutside(cluster, { name, port, protocol: "tcp" })).toMatchObject([{ outcome }]);
});
