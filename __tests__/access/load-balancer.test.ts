import { Lb } from "@cdktf/provider-aws/lib/lb";
import { LbListener } from "@cdktf/provider-aws/lib/lb-listener";
import { LbTargetGroup } from "@cdktf/provider-aws/lib/lb-target-group";
import { LbTargetGroupAttachment } from "@cdktf/provider-aws/lib/lb-target-group-attachment";
import { Route53Record } from "@cdktf/provider-aws/lib/route53-record";
import { SecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { VpcSecurityGroupEgressRule as EgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as IngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import { TerraformOutput, type TerraformStack, TerraformVariable } from "cdktf";

import { LoadBalancer, type LoadBalancerProps, Network, type NetworkProps } from "../../lib";
import { testCluster, testNetwork, testStack } from "../support/stacks";
import { type Block, configurationOf, resourcesById, resourcesOf } from "../support/template";

const CERTIFICATE = "arn:aws:acm:eu-west-1:123456789012:certificate/00000000-0000-4000-8000-000000000000";
const CIDRS = ["192.0.2.0/24", "198.51.100.0/24"];

function tags(part: string): Record<string, string> {
  return { Name: `demo-${part}`, "cdktf-mesos:cluster": "demo" };
}

function balancer(
  stack: TerraformStack,
  props: Partial<LoadBalancerProps> = {},
  network: Partial<NetworkProps> = {},
): LoadBalancer {
  return new LoadBalancer(stack, "Balancer", {
    cluster: testCluster(stack, { agentCount: 2, network: testNetwork(stack, network) }),
    port: 8080,
    cidrs: CIDRS,
    ...props,
  });
}

/** What the balancer has of a type, by construct id. */
function own(stack: TerraformStack, binding: { tfResourceType: string }): Record<string, Block> {
  const entries = Object.entries(resourcesById(stack, binding))
    .filter(([id]) => id.startsWith("Balancer_"))
    .map(([id, block]): [string, Block] => [id.replace(/^Balancer_(?:(\w+)_)?[0-9A-F]{8}$/, "$1"), block]);
  return Object.fromEntries(entries);
}

function refusal(props: Partial<LoadBalancerProps>, network: Partial<NetworkProps> = {}) {
  return () => balancer(testStack(), props, network);
}

describe("LoadBalancer", () => {
  describe("by default", () => {
    const stack = testStack();
    const { dnsName, url } = balancer(stack);
    new TerraformOutput(stack, "names", { value: [dnsName, url] });
    const [group] = Object.keys(resourcesById(stack, SecurityGroup))
      .filter((id) => id.startsWith("Balancer_"))
      .map((id) => `\${aws_security_group.${id}.id}`);
    const [arn] = Object.keys(resourcesById(stack, Lb)).map((id) => `\${aws_lb.${id}.arn}`);
    const [targets] = Object.keys(resourcesById(stack, LbTargetGroup)).map(
      (id) => `\${aws_lb_target_group.${id}.arn}`,
    );

    it("is on the internet in every public subnet, once that is there", () => {
      expect(resourcesOf(stack, Lb)).toEqual([
        {
          load_balancer_type: "application",
          internal: false,
          ip_address_type: "ipv4",
          subnets: [1, 2].map((zone) =>
            expect.stringMatching(new RegExp(`^\\$\\{aws_subnet.Network_Public_Zone${zone}_\\w+.id\\}$`)),
          ),
          security_groups: [group],
          drop_invalid_header_fields: true,
          enable_deletion_protection: false,
          tags: tags("balancer"),
          depends_on: expect.arrayContaining([
            expect.stringMatching(/^aws_route\.Network_Public_InternetRoute_\w+$/),
          ]),
        },
      ]);
    });

    it("serves HTTP on port 80", () => {
      expect(own(stack, LbListener)).toEqual({
        Http: {
          load_balancer_arn: arn,
          port: 80,
          protocol: "HTTP",
          default_action: [{ type: "forward", target_group_arn: targets }],
          tags: tags("balancer-80"),
        },
      });
    });

    it("forwards to the port of every agent that answers", () => {
      expect(resourcesOf(stack, LbTargetGroup)).toEqual([
        {
          vpc_id: "${aws_vpc.Network_1C6012B5.id}",
          port: 8080,
          protocol: "HTTP",
          target_type: "instance",
          health_check: {
            path: "/",
            matcher: "200",
            interval: 10,
            timeout: 5,
            healthy_threshold: 2,
            unhealthy_threshold: 2,
          },
          tags: tags("balancer"),
          lifecycle: { create_before_destroy: true },
        },
      ]);
      expect(own(stack, LbTargetGroupAttachment)).toEqual(
        Object.fromEntries(
          [1, 2].map((agent) => [
            `Agent${agent}`,
            {
              target_group_arn: targets,
              target_id: expect.stringMatching(
                new RegExp(`^\\$\\{aws_instance.Cluster_Agents_Agent${agent}_\\w+.id\\}$`),
              ),
              port: 8080,
            },
          ]),
        ),
      );
    });

    it("forwards to agents of groups too, in whatever order they are declared", () => {
      const later = testStack();
      const cluster = testCluster(later, { agentCount: 1, network: testNetwork(later) });
      new LoadBalancer(later, "Balancer", { cluster, port: 8080, cidrs: CIDRS });
      cluster.addAgentGroup("Big", { agentType: "m7i.large" });

      const targets = Object.values(own(later, LbTargetGroupAttachment)).map(({ target_id }) => target_id);
      expect(targets).toEqual([
        expect.stringContaining("Cluster_Agents_Agent1_"),
        expect.stringContaining("Cluster_Big_"),
      ]);
    });

    it("is reached by its networks, and reaches that port of the agents and nothing else", () => {
      const agents = expect.stringMatching(/^\$\{aws_security_group\.Cluster_Firewall_Agents_\w+\.id\}$/);
      const toAgents = {
        ip_protocol: "tcp",
        from_port: 8080,
        to_port: 8080,
        description: "requests and health checks of the load balancer",
        tags: tags("balancer-to-agents"),
      };

      expect(own(stack, SecurityGroup)).toEqual({
        Group: {
          vpc_id: "${aws_vpc.Network_1C6012B5.id}",
          name_prefix: "demo-balancer-",
          description: "load balancer of the Mesos cluster demo",
          tags: tags("balancer"),
          lifecycle: { create_before_destroy: true },
        },
      });
      expect(own(stack, IngressRule)).toEqual({
        HttpFromCidrs: {
          for_each: '${toset(["192.0.2.0/24", "198.51.100.0/24"])}',
          security_group_id: group,
          cidr_ipv4: "${each.value}",
          ip_protocol: "tcp",
          from_port: 80,
          to_port: 80,
          description: "HTTP",
          tags: tags("balancer-80"),
        },
        AgentsFrom: { security_group_id: agents, referenced_security_group_id: group, ...toAgents },
      });
      expect(own(stack, EgressRule)).toEqual({
        ToAgents: { security_group_id: group, referenced_security_group_id: agents, ...toAgents },
      });
    });

    it("is found by the name AWS gives it", () => {
      const name = (arn ?? "").replace(".arn}", ".dns_name}");

      expect(configurationOf(stack).output.names.value).toEqual([name, `http://${name}`]);
      expect(resourcesOf(stack, Route53Record)).toEqual([]);
    });
  });

  describe("with a certificate", () => {
    const stack = testStack();
    const made = balancer(stack, { certificateArn: CERTIFICATE, domainName: "shop.example.com" });

    it("serves HTTPS by TLS 1.2 and newer, and redirects to it", () => {
      expect(own(stack, LbListener)).toMatchObject({
        Http: {
          port: 80,
          default_action: [
            { type: "redirect", redirect: { protocol: "HTTPS", port: "443", status_code: "HTTP_301" } },
          ],
        },
        Https: {
          port: 443,
          protocol: "HTTPS",
          ssl_policy: "ELBSecurityPolicy-TLS13-1-2-Res-2021-06",
          certificate_arn: CERTIFICATE,
          default_action: [{ type: "forward" }],
        },
      });
      expect(made.url).toBe("https://shop.example.com");
    });

    it("opens both ports", () => {
      const { HttpFromCidrs, HttpsFromCidrs } = own(stack, IngressRule);

      expect([HttpFromCidrs, HttpsFromCidrs].map(({ to_port }) => to_port)).toEqual([80, 443]);
      expect(HttpsFromCidrs.for_each).toBe(HttpFromCidrs.for_each);
    });
  });

  it("has a record of its name in the zone it is given", () => {
    const stack = testStack();
    const { url } = balancer(stack, { domainName: "shop.example.com", hostedZoneId: "Z0123456789ABC" });
    const [name] = Object.keys(resourcesById(stack, Lb)).map((id) => `aws_lb.${id}`);

    expect(resourcesOf(stack, Route53Record)).toEqual([
      {
        zone_id: "Z0123456789ABC",
        name: "shop.example.com",
        lifecycle: {
          postcondition: [
            expect.objectContaining({
              error_message: expect.stringContaining("'domainName' must be in the zone"),
            }),
          ],
        },
        type: "A",
        alias: {
          name: `\${${name}.dns_name}`,
          zone_id: `\${${name}.zone_id}`,
          evaluate_target_health: true,
        },
      },
    ]);
    expect(url).toBe("http://shop.example.com");
  });

  it("writes access logs to a bucket, and asks the agents at another path", () => {
    const stack = testStack();
    balancer(stack, { accessLogBucket: "my-logs", healthCheckPath: "/health" });

    expect(resourcesOf(stack, Lb)[0].access_logs).toEqual({ bucket: "my-logs", enabled: true });
    expect(resourcesOf(stack, LbTargetGroup)[0].health_check.path).toBe("/health");
  });

  it("accepts networks only Terraform knows", () => {
    const stack = testStack();
    const cidrs = new TerraformVariable(stack, "networks", { type: "list(string)" }).listValue;
    balancer(stack, { cidrs });

    expect(own(stack, IngressRule).HttpFromCidrs.for_each).toBe("${toset(var.networks)}");
  });

  it("is in public subnets in front of agents in private ones", () => {
    const stack = testStack();
    balancer(stack, {}, { privateSubnets: true });

    expect(resourcesOf(stack, Lb)[0].subnets.join(" ")).toMatch(/Network_Public_\S+ \S+Network_Public_/);
  });

  it("fails in one zone", () => {
    expect(refusal({}, { zones: 1 })).toThrow(
      new Error(
        "test/Balancer: 'cluster' must be in a network with public subnets in two zones or more, got 1; give its network another zone",
      ),
    );
  });

  it("fails in a network without public subnets", () => {
    const stack = testStack();
    const network = Network.fromAttributes(stack, "Vpc", {
      vpcId: "vpc-1",
      vpcCidr: "10.0.0.0/16",
      reservedCidr: "10.0.0.0/24",
      availabilityZones: ["eu-west-1a", "eu-west-1b"],
      privateSubnetIds: ["subnet-1", "subnet-2"],
      privateRouteTableIds: ["rtb-1", "rtb-2"],
    });
    const cluster = testCluster(stack, { network });

    expect(() => new LoadBalancer(stack, "Balancer", { cluster, port: 80, cidrs: CIDRS })).toThrow(
      "'cluster' must be in a network with public subnets in two zones or more, got 0",
    );
  });

  test.each<[Partial<LoadBalancerProps>, string]>([
    [{ port: 0 }, "'port' must be a whole number from 1 to 65535, got 0"],
    [{ cidrs: ["all"] }, `'cidrs' must hold networks like "203.0.113.7/32", got "all"`],
    [{ healthCheckPath: "health" }, `'healthCheckPath' must be a path like "/health", got "health"`],
    [{ healthCheckPath: "/${x}" }, '\'healthCheckPath\' must be a path like "/health", got "/${x}"'],
    [
      { domainName: "https://shop.example.com" },
      `'domainName' must be a name like "shop.example.com", got "https://shop.example.com"`,
    ],
    [{ domainName: "shop" }, `'domainName' must be a name like "shop.example.com", got "shop"`],
    [
      { certificateArn: "mine", domainName: "a.example.com" },
      `'certificateArn' must be the ARN of an ACM certificate, like arn:aws:acm:eu-west-1:…, got "mine"`,
    ],
    [{ certificateArn: CERTIFICATE }, `'certificateArn' must come with 'domainName', got "${CERTIFICATE}"`],
    [{ hostedZoneId: "Z1" }, `'hostedZoneId' must come with 'domainName', got "Z1"`],
    [
      { hostedZoneId: "my zone", domainName: "a.example.com" },
      `'hostedZoneId' must be an id of letters, digits and ._:/-, got "my zone"`,
    ],
    [
      { accessLogBucket: "my logs" },
      `'accessLogBucket' must be an id of letters, digits and ._:/-, got "my logs"`,
    ],
  ])("fails for %j", (props, message) => {
    expect(refusal(props)).toThrow(`test/Balancer: ${message}`);
  });
});
