import { Aspects, type TerraformStack, TerraformVariable } from "cdktf";

import {
  LoadBalancer,
  type MesosCluster,
  type MesosClusterProps,
  Network,
  NetworkLoadBalancer,
  type NetworkLoadBalancerProps,
  SecurityGuard,
} from "../../lib";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block } from "../support/template";

const CIDRS = ["192.0.2.0/24"];
const HEALTH_PATH = "/.well-known/cdktf-mesos/health";

function routed(stack: TerraformStack, props: Partial<MesosClusterProps> = {}): MesosCluster {
  return testCluster(stack, { agentCount: 1, router: { cidrs: CIDRS }, ...props });
}

/** The resources whose logical ids begin in some way, by the rest of the id without its hash. */
function partsOf(stack: TerraformStack, prefix: string): Record<string, Block> {
  const parts = allResources(stack).filter(({ id }) => id.startsWith(prefix));
  return Object.fromEntries(parts.map(({ id, block }) => [id.slice(prefix.length, -9), block]));
}

/** The networks to which the agents themselves open ports 80 and 443. */
function directNetworks(stack: TerraformStack): string[] {
  const rules = partsOf(stack, "Cluster_Firewall_Agents_Routes");
  return [rules.HttpFromCidrs.for_each, rules.HttpsFromCidrs.for_each];
}

function routerSettings(stack: TerraformStack): object {
  return JSON.parse(partsOf(stack, "Cluster_Routers_")["Agent-1"].triggers.settings);
}

describe("NetworkLoadBalancer", () => {
  const stack = testStack();
  const cluster = routed(stack);
  const domainNames = ["example.com", "*.example.com"];
  new NetworkLoadBalancer(stack, "Balancer", { cluster, domainNames, hostedZoneId: "Z1" });
  cluster.addAgentGroup("Big", { agentType: "m7i.large" });
  const parts = partsOf(stack, "Balancer_");
  const reference = (id: string) =>
    expect.stringMatching(new RegExp(`^\\$\\{\\w+\\.${id}_\\w{8}\\.\\w+\\}$`));

  it("is on the internet, and forwards from every zone to all zones", () => {
    expect(parts[""]).toMatchObject({
      load_balancer_type: "network",
      internal: false,
      enable_cross_zone_load_balancing: true,
      security_groups: [reference("Balancer_Group")],
    });
  });

  it.each([
    ["RoutesHttp", 80],
    ["RoutesHttps", 443],
  ])("passes %s on to all agents, and ends no connection", (id, port) => {
    const targets = reference(`Balancer_${id}Targets`);
    const [group, agents] = [reference("Balancer_Group"), reference("Cluster_Firewall_Agents")];
    const ports = { from_port: port, to_port: port };

    expect(parts).toMatchObject({
      [id]: { port, protocol: "TCP", default_action: [{ type: "forward", target_group_arn: targets }] },
      [`${id}Targets`]: {
        port,
        protocol: "TCP",
        preserve_client_ip: "true",
        connection_termination: false,
        target_health_state: [
          { enable_unhealthy_connection_termination: false, unhealthy_draining_interval: 3600 },
        ],
        health_check: {
          protocol: "HTTP",
          port: "80",
          path: HEALTH_PATH,
          interval: 10,
          unhealthy_threshold: 2,
        },
      },
      [`${id}Agent-1`]: { target_group_arn: targets, target_id: reference("Cluster_Agents_Agent1"), port },
      // not Agent-2, which would change with the number of the other agents
      [`${id}Agent-Big-1`]: { target_group_arn: targets, target_id: reference("Cluster_Big_Agent1"), port },
      [`${id}FromCidrs`]: { security_group_id: group, for_each: '${toset(["192.0.2.0/24"])}', ...ports },
      [`${id}ToAgents`]: { security_group_id: group, referenced_security_group_id: agents, ...ports },
      [`${id}AgentsFrom`]: { security_group_id: agents, referenced_security_group_id: group, ...ports },
    });
  });

  it("has a record for each name", () => {
    expect(parts.Records).toEqual({
      for_each: '${toset(["example.com", "*.example.com"])}',
      zone_id: "Z1",
      name: "${each.value}",
      type: "A",
      alias: { name: reference("Balancer"), zone_id: reference("Balancer"), evaluate_target_health: true },
      lifecycle: {
        postcondition: [
          expect.objectContaining({
            error_message: expect.stringContaining("'domainNames' must be in the zone"),
          }),
        ],
      },
    });
  });

  it("leaves HTTPS and the client's address to the routers", () => {
    expect(routerSettings(stack)).toEqual({ behindHttps: false, networkBalancer: true, trustedProxies: [] });
  });

  it.each([
    [false, "${toset(var.networks)}"],
    [true, "${toset([])}"],
  ])(
    "closes the agents' own ports if it is there (%s), also to networks in a variable",
    (isThere, direct) => {
      const other = testStack();
      const variable = new TerraformVariable(other, "networks", {
        type: "list(string)",
        default: ["0.0.0.0/0"],
      });
      Aspects.of(other).add(new SecurityGuard());
      const open = routed(other, { router: { cidrs: variable.listValue } });
      if (isThere) new NetworkLoadBalancer(other, "Balancer", { cluster: open });

      expect(directNetworks(other)).toEqual([direct, direct]);
      expect(partsOf(other, "Balancer_").RoutesHttpsFromCidrs?.for_each).toBe(
        isThere ? "${toset(var.networks)}" : undefined,
      );
      expect(open.node.metadata.filter(({ data }) => /no load balancer/.test(String(data)))).toHaveLength(
        isThere ? 0 : 1,
      );
    },
  );

  const inPrivate = (scope: TerraformStack) =>
    Network.fromAttributes(scope, "Vpc", {
      vpcId: "vpc-1",
      vpcCidr: "10.0.0.0/16",
      reservedCidr: "10.0.0.0/24",
      availabilityZones: ["eu-west-1a"],
      privateSubnetIds: ["subnet-1"],
      privateRouteTableIds: ["rtb-1"],
    });
  const behind = (scope: TerraformStack, add: (cluster: MesosCluster) => unknown) => {
    const first = routed(scope);
    add(first);
    return { cluster: first };
  };
  const SECOND = "'cluster' must have no other load balancer in front of its routers, got test/First; remove";

  it.each<[string, (scope: TerraformStack) => Partial<NetworkLoadBalancerProps>]>([
    ["'cluster' must have 'router', got one without", (scope) => ({ cluster: testCluster(scope) })],
    [
      "'cluster' must be a new MesosCluster, got another kind",
      (scope) => ({ cluster: importedCluster(scope) as never }),
    ],
    [
      "'cluster' must be in a network with a public subnet, got none",
      (scope) => ({ cluster: routed(scope, { network: inPrivate(scope) }) }),
    ],
    [
      SECOND,
      (scope) => behind(scope, (first) => new NetworkLoadBalancer(scope, "First", { cluster: first })),
    ],
    [
      SECOND,
      (scope) =>
        behind(
          scope,
          (first) => new LoadBalancer(scope, "First", { cluster: first, port: 80, cidrs: CIDRS }),
        ),
    ],
    [
      `'domainNames' must be names like "notes.example.com" or "*.example.com", got "a.*.com"`,
      () => ({ domainNames: ["a.*.com"], hostedZoneId: "Z1" }),
    ],
    [`'domainNames' must be a list of strings, got "a.com"`, () => ({ domainNames: "a.com" as never })],
    ["'domainNames' must come with 'hostedZoneId', got them alone", () => ({ domainNames })],
    [`'hostedZoneId' must come with 'domainNames', got "Z1" alone`, () => ({ hostedZoneId: "Z1" })],
  ])("fails: %s", (message, given) => {
    const other = testStack();
    const props = given(other);

    expect(
      () => new NetworkLoadBalancer(other, "Balancer", { ...props, cluster: props.cluster ?? routed(other) }),
    ).toThrow(`test/Balancer: ${message}`);
  });
});

describe("LoadBalancer on a cluster with routers", () => {
  it.each([
    [
      80,
      HEALTH_PATH,
      "${toset([])}",
      { behindHttps: true, trustedProxies: [], edgeProxies: ["10.0.0.0/16"] },
    ],
    [31080, "/", '${toset(["192.0.2.0/24"])}', { behindHttps: false, trustedProxies: [] }],
  ])("is their proxy only at port 80: %d", (port, path, direct, settings) => {
    const stack = testStack();
    const cluster = routed(stack);
    for (const id of ["Balancer", "Second"]) new LoadBalancer(stack, id, { cluster, port, cidrs: CIDRS });

    expect(partsOf(stack, "Balancer_").Targets.health_check.path).toBe(path);
    expect(directNetworks(stack)).toEqual([direct, direct]);
    expect(routerSettings(stack)).toEqual(settings);
  });

  it("does not send HTTP to their port for HTTPS", () => {
    const stack = testStack();

    expect(
      () => new LoadBalancer(stack, "Balancer", { cluster: routed(stack), port: 443, cidrs: CIDRS }),
    ).toThrow(/test\/Balancer: 'port' must serve HTTP, got 443.*NetworkLoadBalancer/);
  });
});

it.each([
  [20, false, []],
  [30, false, ["agents"]],
  [30, true, []],
  [31, true, ["network load balancer"]],
])("warns of more than 60 inbound rules: %i networks, with a balancer: %s", (length, hasBalancer, groups) => {
  const stack = testStack();
  const cluster = routed(stack, { router: { cidrs: Array.from({ length }, (_, at) => `192.0.2.${at}/32`) } });
  if (hasBalancer) new NetworkLoadBalancer(stack, "Balancer", { cluster });

  expect(
    warningsOf(stack).flatMap((text) => /group of the (.+) gets \d+ inbound/.exec(text)?.[1] ?? []),
  ).toEqual(groups);
});
