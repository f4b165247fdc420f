import { VpcSecurityGroupIngressRule as AwsIngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import { TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { warnAtSynth } from "../../private/synth-output";

/** @see https://docs.aws.amazon.com/vpc/latest/userguide/amazon-vpc-limits.html#vpc-limits-security-groups */
const QUOTA = 60;

/** The networks of resources that create one rule for each network. */
const networks = new WeakMap<AwsIngressRule, () => readonly string[]>();

/** Counts a resource as one rule for each network. A list that only Terraform knows counts as one. */
export function countForEach(rule: AwsIngressRule, cidrs: () => readonly string[]): void {
  networks.set(rule, cidrs);
}

/** Warns at synth if a security group gets more inbound rules than AWS allows by default. */
export function warnOfManyRules(scope: Construct, groupId: string, title: string): void {
  warnAtSynth(scope, () => {
    const count = TerraformStack.of(scope)
      .node.findAll()
      .filter((one) => one instanceof AwsIngressRule)
      .filter((rule) => rule.securityGroupIdInput === groupId)
      // AWS counts the rules for IPv6 apart.
      .filter((rule) => rule.cidrIpv6Input === undefined)
      .map((rule) => networks.get(rule)?.())
      .reduce((sum, cidrs) => sum + (!cidrs || Token.isUnresolved(cidrs) ? 1 : new Set(cidrs).size), 0);
    if (count <= QUOTA) return [];
    return [
      `the security group of the ${title} gets ${count} inbound rules, one for each port and network, but AWS allows ${QUOTA} by ` +
        'default; name fewer networks, or raise the quota "Inbound or outbound rules per security group" before you deploy',
    ];
  });
}
