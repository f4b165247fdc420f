import { Lb, type LbConfig } from "@cdktf/provider-aws/lib/lb";
import { LbListener } from "@cdktf/provider-aws/lib/lb-listener";
import { LbListenerRule } from "@cdktf/provider-aws/lib/lb-listener-rule";
import { SecurityGroup, type SecurityGroupConfig } from "@cdktf/provider-aws/lib/security-group";
import { Aspects, TerraformOutput, type TerraformStack, TerraformVariable, Testing } from "cdktf";
import {
  LoadBalancer,
  type LoadBalancerProps,
  MesosTask,
  NetworkLoadBalancer,
  SecurityGuard,
  type TaskRoute,
} from "../../lib";
import { visitorsText } from "../../lib/contracts/exposure-text";
import { testCluster, testStack, warningsOf } from "../support/stacks";
import { allResources, type Block, configurationOf, resourcesOf } from "../support/template";

const ARN = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:listener/app/shared/1/2";
const OFFICE = "192.0.2.0/24";

type More = Partial<LoadBalancerProps>;

function join(more: More | ((stack: TerraformStack) => More) = {}) {
  const stack = testStack();
  const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: ["0.0.0.0/0"] } });
  const props = {
    cluster,
    port: 80,
    cidrs: [OFFICE],
    listener: ARN,
    domainName: "shop.example.com",
    ...(typeof more === "function" ? more(stack) : more),
  };
  const route = (given: TaskRoute) =>
    new MesosTask(stack, "Web", {
      cluster,
      taskName: "web",
      image: "nginx:1.27",
      ports: [80],
      routes: [given],
    });
  return {
    stack,
    cluster,
    props,
    route,
    balancer: new LoadBalancer(stack, "Balancer", props),
    synth: () => Testing.synth(stack, true),
  };
}

function listenerIn(
  stack: TerraformStack,
  group: SecurityGroupConfig = {},
  config: LbConfig = {},
): LbListener {
  const { arn } = new Lb(stack, "Shared", {
    securityGroups: [new SecurityGroup(stack, "Group", group).id],
    ...config,
  });
  return new LbListener(stack, "Web80", {
    loadBalancerArn: arn,
    port: 80,
    protocol: "HTTP",
    defaultAction: [],
  });
}

function conditionsOf(stack: TerraformStack): [hosts: string[], cidrs: string[], priority?: number][] {
  return resourcesOf(stack, LbListenerRule).map(({ condition: [host, source], priority }) => [
    host.host_header.values,
    source.source_ip.values,
    priority,
  ]);
}

function resolved(stack: TerraformStack, value: string[]): Block {
  new TerraformOutput(stack, "values", { value });
  return configurationOf(stack).output.values.value;
}

describe("a LoadBalancer that joins a listener by its ARN", () => {
  const { stack, cluster, route, balancer } = join();
  route({ host: "shop.example.com" });

  it("creates only a rule, a target group and the way to the agents", () => {
    const own = allResources(stack).filter(({ id }) => id.startsWith("Balancer_"));

    expect(own.map(({ type }) => type).sort()).toEqual([
      "aws_lb_listener_rule",
      "aws_lb_target_group",
      "aws_lb_target_group_attachment",
      "aws_vpc_security_group_egress_rule",
      "aws_vpc_security_group_ingress_rule",
    ]);
    expect(conditionsOf(stack)).toEqual([[["shop.example.com"], [OFFICE], undefined]]);
    expect(balancer.url).toBe("https://shop.example.com");
    expect(warningsOf(stack)).toEqual([]);
  });

  it("opens the routes to its cidrs and its security group, instead of router.cidrs", () => {
    expect(cluster._registry.exposure.ways.map((way) => visitorsText(way))).toEqual([
      `open to machines in the security group of the rule Balancer, and to ${OFFICE} through a load balancer`,
    ]);
  });

  it("forwards only once the routers know of the proxy", () => {
    expect(resourcesOf(stack, LbListenerRule)[0].depends_on).toContainEqual(
      expect.stringContaining("Routers_Agent-1"),
    );
  });
});

it("the plan says EVERYONE for a public listener rule, and SecurityGuard refuses a database behind it", () => {
  const { stack, cluster, synth } = join({ port: 31000, cidrs: ["0.0.0.0/0"] });
  const publishedPorts = [{ port: 31000, taskPort: 9200, cidrs: [OFFICE] }];
  new MesosTask(stack, "Search", { cluster, taskName: "search", image: "example/search:1", publishedPorts });
  Aspects.of(stack).add(new SecurityGuard());

  expect(cluster._registry.exposure.ways.map((way) => visitorsText(way)).join()).toContain("EVERYONE");
  expect(synth).toThrow("0.0.0.0/0 must not reach Elasticsearch");
});

it("a listener of the program needs no lookup, and gives its protocol, balancer and group", () => {
  const { stack, balancer } = join((own) => ({ listener: listenerIn(own, {}, { internal: true }) }));
  const { arn, listenerArn, dnsName, zoneId, url } = balancer;

  expect(resolved(stack, [arn, listenerArn, dnsName, zoneId, url])).toEqual([
    "${aws_lb.Shared.arn}",
    "${aws_lb_listener.Web80.arn}",
    "${aws_lb.Shared.dns_name}",
    "${aws_lb.Shared.zone_id}",
    "http://shop.example.com",
  ]);
  const text = JSON.stringify(configurationOf(stack));
  expect(text).not.toContain("data.aws_lb");
  expect(text).toContain('"referenced_security_group_id":"${aws_security_group.Group.id}"');
  expect(text).toContain('"internal_urls":["http://shop.example.com"]');
});

it.each([
  [1, 4, 1],
  [4, 1, 1],
  [1, 9, 3],
  [5, 5, 6],
])("%i names and %i networks take %i rules, which admit each pair once", (names, networks, count) => {
  const [domainName, ...otherDomainNames] = Array.from({ length: names }, (_, at) => `h${at}.example.com`);
  const cidrs = Array.from({ length: networks }, (_, at) => `192.0.2.${at}/32`);
  const rules = conditionsOf(join({ domainName, otherDomainNames, cidrs, priority: 100 }).stack);
  const pairs = rules.flatMap(([hosts, some]) =>
    hosts.flatMap((host) => some.map((one) => `${host} ${one}`)),
  );

  expect(rules.map(([, , priority]) => priority)).toEqual(Array.from({ length: count }, (_, at) => 100 + at));
  for (const [hosts, some] of rules) expect(hosts.length + some.length).toBeLessThanOrEqual(5);
  expect([pairs.length, new Set(pairs).size]).toEqual([names * networks, names * networks]);
});

it("networks that only Terraform knows are a condition too", () => {
  const { stack } = join((own) => ({ cidrs: new TerraformVariable(own, "cidrs", {}).listValue }));

  expect(conditionsOf(stack)).toEqual([[["shop.example.com"], "${var.cidrs}", undefined]]);
});

it("a password behind an HTTP listener is refused", () => {
  const { stack, route, synth } = join({ https: false });
  const secret = new TerraformVariable(stack, "password", { sensitive: true }).stringValue;
  route({ host: "shop.example.com", user: "admin", password: secret });

  expect(synth).toThrow("or a 'listener' with HTTPS");
});

it("a password is refused also if only a second balancer lacks HTTPS, and the masters learn that for other stacks", () => {
  const { stack, cluster, route, synth } = join();
  const secret = new TerraformVariable(stack, "password", { sensitive: true }).stringValue;
  route({ host: "shop.example.com", user: "admin", password: secret });
  new LoadBalancer(stack, "Plain", { cluster, port: 80, cidrs: [OFFICE] });

  expect(synth).toThrow(/clear text.*test\/Plain has neither/);
  expect(Testing.synth(stack)).toContain("plainBalancer");
});

it("a route whose name the listener does not forward gets a warning", () => {
  const warnings = (host: string) => {
    const { stack, route } = join({ otherDomainNames: ["*.preview.example.com"] });
    route({ host });
    return warningsOf(stack).join();
  };

  expect(warnings("blog.example.com")).toContain("blog.example.com get no requests from 'listener'");
  expect(warnings("pr-1.preview.example.com")).toBe("");
});

it("a group with inline egress is refused, unless it gets no rule", () => {
  const egress = [{ protocol: "-1", fromPort: 0, toPort: 0, cidrBlocks: ["0.0.0.0/0"] }];
  const synthWith = (addOutboundRule?: boolean) =>
    join((stack) => ({ listener: listenerIn(stack, { egress }), addOutboundRule })).synth;

  expect(synthWith()).toThrow(/Group: 'egress' must be left out.*'addOutboundRule'/);
  expect(synthWith(false)).not.toThrow();
});

it("a second one on the same balancer is refused", () => {
  const { stack, props } = join();

  expect(() => new LoadBalancer(stack, "Other", { ...props, listener: `${ARN}3` })).toThrow(
    "than that of test/Balancer",
  );
});

it.each<[string, Parameters<typeof join>[0]]>([
  ["'listener' must come with 'domainName'", { domainName: undefined }],
  ["'priority' must come with 'listener'", { listener: undefined, priority: 1 }],
  ["'listener' must be an LbListener", { listener: ARN.replace("/app/", "/net/") }],
  ["got a value of the type aws_lb", (stack) => ({ listener: new Lb(stack, "Shared") })],
  ["got a value of the type aws_lb", (stack) => ({ listener: new Lb(stack, "Shared").arn })],
  ["'accessLogBucket' must be left out with 'listener'", { accessLogBucket: "logs" }],
  ["'cidrs' must hold a network", { cidrs: [] }],
  ["'priority' must be a whole number from 1 to 50000", { priority: 0 }],
  ["'otherDomainNames' must be names like", { otherDomainNames: ["*"] }],
  [
    "'securityGroupId' must be given",
    (stack) => ({ listener: listenerIn(stack, {}, { securityGroups: ["sg-1", "sg-2"] }) }),
  ],
])("refuses with %s", (message, more) => {
  expect(() => join(more)).toThrow(message);
});

describe("the attributes of a new balancer", () => {
  it("are those of the listener that forwards", () => {
    const certificateArn = "arn:aws:acm:eu-west-1:123456789012:certificate/1";
    const { stack, balancer } = join({ listener: undefined, certificateArn });

    expect(
      resolved(stack, [balancer.arn, balancer.zoneId, balancer.listenerArn, balancer.targetGroupArn]).join(),
    ).toMatch(
      /^\S+aws_lb\.\w+\.arn\S+aws_lb\.\w+\.zone_id\S+aws_lb_listener\.Balancer_Https_\S+aws_lb_target_group\.Balancer_Targets_/,
    );
  });

  it("go by the port for a NetworkLoadBalancer", () => {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 1, router: { cidrs: [OFFICE] } });
    const balancer = new NetworkLoadBalancer(stack, "Balancer", { cluster });

    expect(
      resolved(stack, [
        balancer.arn,
        balancer.zoneId,
        balancer.listenerArn(443),
        balancer.targetGroupArn(80),
      ]).join(),
    ).toMatch(
      /^\S+aws_lb\.\w+\.arn\S+aws_lb\.\w+\.zone_id\S+aws_lb_listener\.Balancer_\w*Https_\S+aws_lb_target_group\.Balancer_\w*HttpTargets_/,
    );
    expect(() => balancer.listenerArn(5432)).toThrow(
      "'port' must be one of the load balancer, 80 or 443, got 5432",
    );
  });
});
