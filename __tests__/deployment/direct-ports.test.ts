import { HostCluster, MesosTask } from "../../lib";
import { testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources } from "../support/template";

const router = { cidrs: ["203.0.113.7/32"] };
const PROXY = {
  taskName: "proxy",
  image: "caddy:2",
  application: "proxy",
  publishedPorts: [{ port: 443, cidrs: ["0.0.0.0/0"], keepClientAddress: true }],
};

describe("a task that takes a port of the routers", () => {
  it("leaves earlier routes private on AWS", () => {
    const stack = testStack();
    new MesosTask(stack, "Proxy", { cluster: testCluster(stack, { agentCount: 1, router }), ...PROXY });

    expect(JSON.stringify(stack.toTerraform())).toMatch(/ipv4Cidrs[^\]]*203\.0\.113\.7\/32/);
  });

  it("opens that port on AWS only after the routers have made their routes private", () => {
    const stack = testStack();
    new MesosTask(stack, "Proxy", { cluster: testCluster(stack, { agentCount: 1, router }), ...PROXY });
    const rule = (port: number) =>
      allResources(stack).find(({ block }) => block.for_each && block.from_port === port)?.block;

    expect(rule(443)?.depends_on).toContainEqual(expect.stringMatching(/_Routers_Agent/));
    expect(rule(80)).not.toHaveProperty("depends_on");
  });

  it("causes a warning if AWS may add agents, which have no router", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router });
    cluster.addScalingGroup("Burst", { agentType: "t3.large", maxCount: 2 });
    new MesosTask(stack, "Proxy", { cluster, ...PROXY });

    expect(warningsOf(stack).join()).toContain("never in a scaling group");
  });

  it("needs the owner's firewall to forward that port, and not to let it in", () => {
    const stack = testStack();
    const hosts = [{ host: "192.0.2.1" }];
    const cluster = new HostCluster(stack, "Cluster", {
      clusterName: "home",
      masters: hosts,
      agents: hosts,
      router,
      ssh: { privateKeyFile: "~/.ssh/home" },
    });
    new MesosTask(stack, "Proxy", { cluster, ...PROXY });
    const lines = JSON.stringify(stack.toTerraform()).match(/published (?!port)\S+ tcp \d+/g);

    expect([...new Set(lines)]).toEqual(["published in tcp 80", "published to-task tcp 443"]);
  });
});
