import type { TerraformResource } from "cdktf";
import { Lb as AwsLb, type LbConfig as AwsLbConfig } from "@cdktf/provider-aws/lib/lb";
import type { LbTargetGroupHealthCheck as AwsHealthCheck } from "@cdktf/provider-aws/lib/lb-target-group";
import type { Route53RecordConfig as AwsRecordConfig } from "@cdktf/provider-aws/lib/route53-record";
import { SecurityGroup as AwsSecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { VpcSecurityGroupEgressRule as AwsEgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as AwsIngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import type { Construct } from "constructs";
import { ownDependencies } from "../../private/own-dependencies";
import { tags } from "../../private/tags";
import { ingressFromCidrs } from "../../access/firewall/firewall";
import { warnOfManyRules } from "../../access/firewall/inbound-rules";
import type { MesosCluster } from "../aws/mesos-cluster";

/** Time between two health checks of an agent, and time limit for one, in seconds. */
const [CHECK_INTERVAL_SEC, CHECK_TIMEOUT_SEC] = [10, 5];

/** Number of equal results in a row after which an agent counts as healthy or unhealthy. */
const CHECKS = 2;

/** The form of a domain name. */
export const DOMAIN_NAME = /^(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]$/;

/** The same, which may begin with a wildcard. */
export const DOMAIN_PATTERN = new RegExp(DOMAIN_NAME.source.replace("^", "^(?:\\*\\.)?"));

/** The attributes by which others refer to a load balancer. */
export type Balancer = Pick<AwsLb, "arn" | "dnsName" | "zoneId">;

/** Names of a kind of load balancer. */
export interface BalancerKind {
  /** For the names and tags of its resources. */
  readonly name: string;
  /** For descriptions. */
  readonly title: string;
}

/** Those of an application load balancer. */
export const APPLICATION_BALANCER: BalancerKind = { name: "balancer", title: "load balancer" };

/** Creates the resources that both kinds of load balancer have, directly in the scope of the balancer. */
export class BalancerParts {
  /** Id of the balancer's security group. */
  public readonly groupId: string;

  /** @param groupId that of an existing balancer */
  constructor(
    private readonly scope: Construct,
    private readonly cluster: MesosCluster,
    private readonly kind: BalancerKind,
    groupId?: string,
  ) {
    this.groupId = groupId ?? this.createGroup();
  }

  private createGroup(): string {
    const { scope, kind } = this;
    const { clusterName, network } = this.cluster;
    const { id } = new AwsSecurityGroup(scope, "Group", {
      vpcId: network.vpcId,
      namePrefix: `${clusterName}-${kind.name}-`,
      description: `${kind.title} of the Mesos cluster ${clusterName}`,
      tags: this.tags(),
      lifecycle: { createBeforeDestroy: true },
    });
    warnOfManyRules(scope, id, kind.title);
    return id;
  }

  /** Tags of the balancer, or of one of its parts. */
  public tags(part?: string | number): Record<string, string> {
    const { name } = this.kind;
    return tags(this.cluster.clusterName, part === undefined ? name : `${name}-${part}`);
  }

  /** Opens a port of the balancer to networks. */
  public allowFromCidrs(
    id: string,
    port: number,
    cidrs: string[],
    description: string,
    ipProtocol = "tcp",
  ): TerraformResource {
    return ingressFromCidrs(this.scope, `${id}FromCidrs`, cidrs, {
      securityGroupId: this.groupId,
      ipProtocol,
      fromPort: port,
      toPort: port,
      description,
      tags: this.tags(port),
    });
  }

  /** Lets the balancer connect to a port of the agents. */
  public allowToAgents(id: string, port: number, ipProtocol = "tcp", addsOutbound = true): void {
    const rule = {
      ipProtocol,
      fromPort: port,
      toPort: port,
      description: `requests and health checks of the ${this.kind.title}`,
      tags: this.tags("to-agents"),
    };
    const agents = this.cluster.agentSecurityGroupId;
    if (addsOutbound)
      new AwsEgressRule(this.scope, `${id}ToAgents`, {
        securityGroupId: this.groupId,
        referencedSecurityGroupId: agents,
        ...rule,
      });
    new AwsIngressRule(this.scope, `${id}AgentsFrom`, {
      securityGroupId: agents,
      referencedSecurityGroupId: this.groupId,
      ...rule,
    });
  }

  /** Creates the balancer itself, by default on the internet and in every public subnet. */
  public createBalancer(config: AwsLbConfig): AwsLb {
    const { network } = this.cluster;
    // AWS chooses the name. One made from the cluster's name could be taken or too long.
    return new AwsLb(this.scope, "Resource", {
      internal: false,
      subnets: network.publicSubnetIds,
      securityGroups: [this.groupId],
      enableDeletionProtection: false,
      tags: this.tags(),
      dependsOn: ownDependencies(this.scope, network.internetAccess),
      ...config,
    });
  }
}

/** Health check of a target group: an agent gets requests as long as it answers a path with status 200. */
export function healthCheck(path: string): AwsHealthCheck {
  return {
    path,
    matcher: "200",
    interval: CHECK_INTERVAL_SEC,
    timeout: CHECK_TIMEOUT_SEC,
    healthyThreshold: CHECKS,
    unhealthyThreshold: CHECKS,
  };
}

/**
 * Arguments that point a Route 53 record to a balancer. The provider appends the zone's name to a name that is outside the zone, and
 * only then can Terraform tell.
 *
 * @param property the one that has the name
 */
export function aliasOf(
  scope: Construct,
  { dnsName, zoneId }: Balancer,
  property = "domainName",
): Pick<AwsRecordConfig, "type" | "alias" | "lifecycle"> {
  const labels = (name: string) => `length(split(".", trimsuffix(${name}, ".")))`;
  const inZone = {
    condition: `\${${labels("self.fqdn")} == ${labels("self.name")}}`,
    errorMessage:
      `${scope.node.path}: '${property}' must be in the zone of 'hostedZoneId', got "\${self.name}", which became ` +
      `"\${self.fqdn}"; correct the name or the zone, and deploy again`,
  };
  return {
    type: "A",
    alias: { name: dnsName, zoneId, evaluateTargetHealth: true },
    lifecycle: { postcondition: [inZone] },
  };
}
