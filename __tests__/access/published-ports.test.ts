import { Aspects, type TerraformStack, Testing } from "cdktf";

import {
  HealthCheck,
  HostCluster,
  type IMesosCluster,
  MesosTask,
  type MesosTaskProps,
  NetworkLoadBalancer,
  PortProtocol,
  type PublishedPort,
  SecurityGuard,
} from "../../lib";
import { definitionsOf } from "../support/connecting";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block } from "../support/template";

const { UDP } = PortProtocol;
const cidrs = ["192.0.2.0/24"];
const DB = { port: 5432, cidrs };
const DNS = [
  { port: 53, cidrs: ["0.0.0.0/0"] },
  { port: 53, cidrs: ["0.0.0.0/0"], protocol: UDP },
];

function hosts(stack = testStack(), port?: number): HostCluster {
  return new HostCluster(stack, "Cluster", {
    clusterName: "home",
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "192.168.1.12", port }],
    ssh: { privateKeyFile: "~/.ssh/home" },
    router: { cidrs: [] },
  });
}

const onAws = (stack: TerraformStack) => testCluster(stack, { agentCount: 1, router: { cidrs: [] } });

function addTask(cluster: IMesosCluster, props: Partial<MesosTaskProps>, taskName = "db"): MesosTask {
  return new MesosTask(cluster.node.scope as TerraformStack, taskName, {
    cluster,
    taskName,
    image: "some:1",
    ...props,
  });
}

/** The resources whose logical ids begin in some way, by the rest of the id without its hash. */
function partsOf(stack: TerraformStack, prefix: string): Record<string, Block> {
  const parts = allResources(stack).filter(({ id }) => id.startsWith(prefix));
  return Object.fromEntries(parts.map(({ id, block }) => [id.slice(prefix.length, -9), block]));
}

/** The definition of a task, and the hash of what the routers get. */
function deployed(props: Partial<MesosTaskProps>) {
  const stack = testStack();
  addTask(hosts(stack), props);
  const resource = partsOf(stack, "db_")[""];
  return { info: JSON.parse(definitionsOf(resource)), routes: JSON.parse(resource.triggers.spec).routing };
}

describe("a task with published ports", () => {
  it("has their ports, and is checked at the first of TCP", () => {
    const { info } = deployed({
      publishedPorts: [{ ...DB, protocol: UDP, taskPort: 7 }, DB, { port: 2222, taskPort: 22, cidrs }],
    });

    expect(info.discovery.ports.ports).toEqual([
      { number: 22, protocol: "tcp" },
      { number: 5432, protocol: "tcp" },
      { number: 7, protocol: "udp" },
    ]);
    expect(info.health_check.tcp).toEqual({ port: 5432 });
    expect(info.labels.labels).toContainEqual({
      key: "cdktf-mesos:routes",
      value: "5 0,tcp/22,tcp/5432,udp/7",
    });
  });

  it("has no check with UDP alone, and keeps one of its own or of its routes", () => {
    const check = (props: Partial<MesosTaskProps>) =>
      deployed({ publishedPorts: [DB], ...props }).info.health_check;

    expect(check({ publishedPorts: [{ ...DB, protocol: UDP }] })).toBeUndefined();
    expect(check({ healthCheck: HealthCheck.tcp(1) }).tcp).toEqual({ port: 1 });
    expect(check({ ports: [3000], routes: [{}] }).tcp).toEqual({ port: 3000 });
  });

  it("keeps its definition when the networks or the cluster's port change", () => {
    const before = deployed({ publishedPorts: [DB] });
    const after = deployed({
      publishedPorts: [{ port: 15432, taskPort: 5432, cidrs: ["198.51.100.0/24"] }, DB],
    });

    expect(after.info).toEqual(before.info);
    expect(after.routes).not.toBe(before.routes);
  });

  it("can be linked to at its own ports", () => {
    const stack = testStack();
    const cluster = hosts(stack);
    const links = [
      addTask(cluster, { publishedPorts: [{ ...DB, port: 15432, taskPort: 5432 }] }).link(),
      addTask(cluster, { publishedPorts: DNS }, "dns").link(),
      addTask(cluster, { publishedPorts: [{ port: 514, cidrs, protocol: UDP }] }, "logs").link(),
    ];
    addTask(cluster, { links }, "web");

    expect(links.map(({ port }) => port)).toEqual([5432, 53, 514]);
    expect(() => Testing.synth(stack, true)).not.toThrow();
  });

  it.each<[Partial<PublishedPort>, string]>([
    [{ port: 22 }, "port' must not be one that the machines use, got 22 (SSH); publish another port"],
    [{ port: 2200 }, "got 2200 (SSH)"],
    [{ port: 443, protocol: UDP }, "got 443 (the routes over HTTPS)"],
    [{ port: 5051 }, "got 5051 (Mesos masters talk back"],
    [{ port: 6784, protocol: UDP }, "got 6784 (Weave carries"],
    [{ port: 68, protocol: UDP }, "got 68 (DHCP)"],
    [{ port: undefined }, "'publishedPorts.port' must be"],
    [{ cidrs: [] }, "'publishedPorts.cidrs' must hold a network, got [] for port 5432"],
    [{ cidrs: undefined }, "'publishedPorts.cidrs' must be"],
    [{ protocol: "udp" as never }, `protocol' must be PortProtocol.TCP or PortProtocol.UDP, got "udp"`],
    [{ targetPort: 1 } as never, "targetPort"],
  ])("refuses %j", (port, message) => {
    expect(() => addTask(hosts(testStack(), 2200), { publishedPorts: [{ ...DB, ...port }] })).toThrow(
      message,
    );
  });

  const HIGH = { publishedPorts: [{ port: 31000, cidrs }] };
  it.each<[Partial<MesosTaskProps>, Partial<MesosTaskProps>, string]>([
    [HIGH, HIGH, `must be unique on the cluster, got tcp 31000, which the task "first" has already`],
    [{}, { publishedPorts: [DB, DB] }, `got tcp 5432, which the task "db" has already`],
    [{ hostPorts: [31000] }, HIGH, `got 31000 ('hostPorts' of the task "first")`],
    [
      HIGH,
      { hostPorts: [31000] },
      `'hostPorts' must not have a published port, got 31000, which the task "first"`,
    ],
    [HIGH, { hostPorts: [80] }, "'hostPorts' must not have 80 or 443 on a cluster with 'publishedPorts'"],
    [{}, { ...HIGH, hostPorts: [31001] }, "'hostPorts' must not be given with 'publishedPorts', got [31001]"],
    [{}, { publishedPorts: Array(101).fill(DB) }, "'publishedPorts' must be at most 100, got 101"],
  ])("refuses clash %#", (first, second, message) => {
    const cluster = hosts();
    addTask(cluster, first, "first");

    expect(() => addTask(cluster, second)).toThrow(message);
  });

  it("needs a router in its own stack", () => {
    expect(() => addTask(testCluster(testStack()), HIGH)).toThrow(
      "got one without; add router: { cidrs: [] } to the cluster",
    );
    expect(() => addTask(importedCluster(testStack()), HIGH)).toThrow(
      "got an imported cluster; declare this task in that stack",
    );
  });
});

describe("published ports on AWS", () => {
  it("are open on the agents to their networks", () => {
    const stack = testStack();
    addTask(onAws(stack), { publishedPorts: [DB, { port: 27015, cidrs, protocol: UDP }] });
    const for_each = '${toset(["192.0.2.0/24"])}';

    expect(partsOf(stack, "Cluster_Firewall_Agents_Published-")).toEqual({
      "tcp-5432FromCidrs": expect.objectContaining({ ip_protocol: "tcp", from_port: 5432, for_each }),
      "udp-27015FromCidrs": expect.objectContaining({ ip_protocol: "udp", to_port: 27015, for_each }),
    });
    expect(warningsOf(stack)).toContainEqual(
      expect.stringContaining("without a NetworkLoadBalancer, clients reach"),
    );
  });

  it("pass a network load balancer that is declared before or after them, and are closed on the agents", () => {
    const stack = testStack();
    const cluster = onAws(stack);
    addTask(cluster, { publishedPorts: [DB, ...DNS.slice(0, 1)] });
    new NetworkLoadBalancer(stack, "Balancer", { cluster });
    addTask(cluster, { publishedPorts: [...DNS.slice(1), { port: 514, cidrs, protocol: UDP }] }, "late");
    Aspects.of(stack).add(new SecurityGuard());
    const parts = partsOf(stack, "Balancer_");
    const shape = (port: number) => {
      const [listener, targets] = [parts[`Published-${port}`], parts[`Published-${port}Targets`]];
      expect(targets.health_check).toMatchObject({ protocol: "HTTP", port: "80" });
      expect(parts[`Published-${port}Agent-1`].port).toBe(targets.port);
      return [
        listener.protocol,
        listener.tcp_idle_timeout_seconds,
        targets.protocol,
        targets.port,
        "target_health_state" in targets,
      ];
    };

    expect([5432, 514, 53].map(shape)).toEqual([
      ["TCP", 6000, "TCP", 5432, true],
      ["UDP", undefined, "UDP", 514, false],
      ["TCP_UDP", undefined, "TCP_UDP", 6785, false],
    ]);
    expect(parts["Published-udp-53FromCidrs"]).toMatchObject({ ip_protocol: "udp", from_port: 53 });
    expect(parts["Published-udp-53AgentsFrom"]).toMatchObject({ ip_protocol: "udp", from_port: 6785 });
    expect(
      Object.keys(parts)
        .filter((id) => id.startsWith("Routes"))
        .sort(),
    ).toEqual(["RoutesHttpAgentsFrom", "RoutesHttpToAgents"]);
    const direct = Object.values(partsOf(stack, "Cluster_Firewall_Agents_Published-"));
    expect(direct.map(({ for_each }) => for_each)).toEqual(["${toset([])}", "${toset([])}"]);
    expect(JSON.parse(partsOf(stack, "Cluster_Routers_")["Agent-1"].triggers.settings)).toMatchObject({
      publishesPorts: true,
      dnsPort: 6785,
    });
    expect(() => Testing.synth(stack, true)).not.toThrow();
  });

  it.each([
    [DNS, false, "test/db: 'publishedPorts.port' must not be 53 on AWS without a NetworkLoadBalancer"],
    [[], true, "'cluster' must have a network in 'router.cidrs', got []"],
    [
      Array.from({ length: 51 }, (_, at) => ({ port: 9000 + at, cidrs })),
      true,
      "at most 50 ports behind a load balancer",
    ],
  ])("refuse case %#", (publishedPorts, isBalanced, message) => {
    const stack = testStack();
    const cluster = onAws(stack);
    if (isBalanced) new NetworkLoadBalancer(stack, "Balancer", { cluster });
    addTask(cluster, { publishedPorts });

    expect(stack.node.findAll().flatMap(({ node }) => node.validate())).toEqual([
      expect.stringContaining(message),
    ]);
  });
});

describe("published ports on hosts of your own", () => {
  it("are checked against the programs and the firewall of each agent", () => {
    const stack = testStack();
    const cluster = hosts(stack);
    addTask(cluster, { publishedPorts: [DB, ...DNS.slice(1)] });
    const checked = allResources(stack).filter(
      ({ block }) => block.triggers?.published === "tcp/5432 udp/53",
    );
    const steps = JSON.stringify(checked.map(({ block }) => block.provisioner));

    expect(checked).toHaveLength(2);
    expect(steps).toContain("set-up-router check tcp/5432 udp/53");
    expect(JSON.stringify(stack.toTerraform().locals)).toContain(
      "published to-task udp 53 0.0.0.0/0, udp 53 for a published port of the task db",
    );
    expect(cluster.portsToOpen).toContainEqual(
      expect.stringMatching(/^agents: tcp 5432 from 192.0.2.0\/24, which is forwarded/),
    );
  });

  it("add no trigger to a cluster without any", () => {
    const stack = testStack();
    hosts(stack);

    expect(Testing.synth(stack)).not.toMatch(/"published"|publishesPorts/);
  });
});
