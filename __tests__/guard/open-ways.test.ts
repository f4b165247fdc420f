import { Aspects, TerraformStack, TerraformVariable, Testing } from "cdktf";
import {
  HostCluster,
  type HostClusterProps,
  type IMesosCluster,
  LoadBalancer,
  MesosCluster,
  MesosTask,
  type MesosTaskProps,
  SecurityGuard,
} from "../../lib";
import { testCluster, testStack } from "../support/stacks";

const [OFFICE, ALL] = ["192.0.2.0/24", "0.0.0.0/0"];

function hosts(stack: TerraformStack, more: Partial<HostClusterProps> = {}): HostCluster {
  const [all, ssh] = [[{ host: "192.0.2.1" }], { privateKeyFile: "/keys/own" }];
  return new HostCluster(stack, "Cluster", {
    clusterName: "demo",
    masters: all,
    agents: all,
    ssh,
    router: { cidrs: [] },
    ...more,
  });
}

/** The refusals that concern a task with these properties. */
function refusals(cluster: IMesosCluster, props: Partial<MesosTaskProps>): string[] {
  const stack = TerraformStack.of(cluster);
  new MesosTask(stack, "Db", { cluster, taskName: "db", image: "any:1", ...props });
  Aspects.of(stack).add(new SecurityGuard());
  try {
    Testing.synth(stack, true);
    return [];
  } catch (error) {
    const { message } = error as Error;
    if (!message.includes(", or accept")) throw error;
    return [...message.matchAll(/\/Db: (.*), or accept/g)].map(([, problem]) => problem as string);
  }
}

it("refuses published ports by the task's own port, also with a variable's default", () => {
  const stack = testStack();
  const all = new TerraformVariable(stack, "all", { type: "string", default: ALL }).stringValue;
  const publishedPorts = [
    { port: 5432, cidrs: [OFFICE] },
    { port: 16379, taskPort: 6379, cidrs: [all] },
    { port: 2222, taskPort: 22, cidrs: [ALL] },
    { port: 3306, taskPort: 8080, cidrs: [ALL] },
  ];

  expect(refusals(hosts(stack), { publishedPorts })).toEqual([
    "0.0.0.0/0 must not reach Redis at tcp 16379; name the networks that may",
    "0.0.0.0/0 must not reach SSH at tcp 2222; name the networks that may",
  ]);
});

it("refuses a host port only if the firewall opens it, also for a task of another stack", () => {
  const stack = testStack();
  const home = hosts(stack);
  const nets = new TerraformVariable(stack, "nets", { type: "list(string)", default: [OFFICE, ALL] });
  home.allowToAgents("Db", 5432, nets.listValue, "a test");
  home.allowToAgents("Cache", 6379, [OFFICE], "a test");
  const cluster = MesosCluster.fromCluster(new TerraformStack(stack.node.root, "other"), "Cluster", home);

  expect(refusals(cluster, { hostPorts: [5432, 6379, 3306] })).toEqual([
    "0.0.0.0/0 must not reach PostgreSQL at tcp 5432; name the networks that may",
  ]);
});

it("refuses a database on hosts without a firewall", () => {
  expect(refusals(hosts(testStack(), { firewall: false }), { hostPorts: [5432] })).toEqual([
    "0.0.0.0/0 and ::/0 must not reach PostgreSQL at tcp 5432; remove 'firewall: false'",
  ]);
});

it("refuses a load balancer in front of a database", () => {
  const stack = testStack();
  const cluster = testCluster(stack);
  new LoadBalancer(stack, "Front", { cluster, port: 9200, cidrs: [ALL] });

  expect(refusals(cluster, { hostPorts: [9200] })).toEqual([
    "0.0.0.0/0 must not reach Elasticsearch at tcp 9200; name the networks that may",
  ]);
});

it("leaves an administrator's port to the rule of the security group, where it may be accepted already", () => {
  const cluster = testCluster(testStack());
  cluster.allowToAgents("Desktop", 3389, [ALL], "a test");

  expect(refusals(cluster, { hostPorts: [3389] })).toEqual([]);
});
