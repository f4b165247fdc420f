import { SecurityGroup as AwsSecurityGroup } from "@cdktf/provider-aws/lib/security-group";
import { VpcSecurityGroupEgressRule as AwsEgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import {
  VpcSecurityGroupIngressRule as AwsIngressRule,
  type VpcSecurityGroupIngressRuleConfig as AwsIngressRuleConfig,
} from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import { type ITerraformDependable, TerraformIterator, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { byFamily } from "../../network/ipv6";
import { requireAwsProvider } from "../../private/aws-provider-version";
import { tags } from "../../private/tags";
import { PORT_RULES, type PortRule, type Role, usedFor } from "../../contracts/ports";
import { countForEach, warnOfManyRules } from "./inbound-rules";
import { invalid, validateLiteral, validateWholeNumber } from "../../private/value-checks";

/** Properties for `Firewall`. */
export interface FirewallProps {
  readonly owner: string;
  readonly vpcId: string;
  /** Networks that may open SSH connections to every machine. */
  readonly adminCidrs: string[];
  readonly sshPort: number;
  /** Id of a security group whose members may open SSH connections to every machine too. */
  readonly bastionSecurityGroupId?: string;
}

/** Ports to which machines may connect on the internet, to download packages and images. */
export const INTERNET_PORTS: readonly { id: string; port: number; why: string }[] = [
  { id: "Https", port: 443, why: "packages and container images over HTTPS" },
  { id: "Http", port: 80, why: "package mirrors of the distribution, whose indexes are signed" },
];

/** A security group for each role, with an inbound and an outbound rule for each connection in `PORT_RULES`. */
export class Firewall extends Construct {
  public readonly groupIds: Record<Role, string>;
  /** All rules. Machines depend on them, so the rules are created before the machines and destroyed after them. */
  public readonly rules: ITerraformDependable[] = [];
  /** Port of the SSH servers. */
  public readonly sshPort: number;
  private readonly owner: string;
  private readonly roles: Record<Role, Construct>;

  constructor(scope: Construct, id: string, props: FirewallProps) {
    super(scope, id);
    requireAwsProvider(this);
    this.owner = props.owner;
    this.sshPort = props.sshPort;
    this.roles = { masters: new Construct(this, "Masters"), agents: new Construct(this, "Agents") };
    this.groupIds = {
      masters: this.createGroup("masters", props.vpcId),
      agents: this.createGroup("agents", props.vpcId),
    };
    for (const rule of PORT_RULES) for (const from of rule.from) this.allow(rule, from);
    const { sshPort, adminCidrs, bastionSecurityGroupId: bastion } = props;
    for (const role of ["masters", "agents"] as const) {
      this.allowFromCidrs(role, "Ssh", sshPort, adminCidrs, "SSH from the networks of administrators");
      if (bastion !== undefined) this.allowFromGroup(role, "Ssh", sshPort, bastion, "SSH from the bastion");
      this.allowToInternet(role, "Internet", { cidrIpv4: "0.0.0.0/0" });
      warnOfManyRules(this, this.groupIds[role], role);
    }
  }

  /** Opens a port of a role's machines to networks. Returns the rule, unless the list is empty. */
  public allowFromCidrs(
    role: Role,
    id: string,
    port: number,
    cidrs: string[],
    why: string,
    ipProtocol = "tcp",
  ): AwsIngressRule | undefined {
    if (cidrs.length === 0) return undefined;
    const config = { ...this.onPort(role, id, port, why), ipProtocol };
    const rule = ingressFromCidrs(this.roles[role], `${id}FromCidrs`, cidrs, config);
    this.rules.push(rule);
    return rule;
  }

  /** Opens a TCP port of a role's machines to the members of a security group, and returns the rule. */
  public allowFromGroup(
    role: Role,
    id: string,
    port: number,
    groupId: string,
    why: string,
  ): ITerraformDependable {
    const config = { ...this.onPort(role, id, port, why), referencedSecurityGroupId: groupId };
    const rule = new AwsIngressRule(this.roles[role], `${id}FromGroup`, config);
    this.rules.push(rule);
    return rule;
  }

  /** Lets a role's machines connect to a TCP port of the members of a security group. */
  public allowToGroup(role: Role, id: string, port: number, groupId: string, why: string): void {
    const config = { ...this.onPort(role, id, port, why), referencedSecurityGroupId: groupId };
    this.rules.push(new AwsEgressRule(this.roles[role], `${id}ToGroup`, config));
  }

  /** Lets machines with an IPv6 address download over it while they boot. Their router's setup then keeps all connections on IPv4. */
  public allowDownloadsOverIpv6(role: Role): void {
    this.allowToInternet(role, "Ipv6", { cidrIpv6: "::/0" });
  }

  /** The arguments that all rules for one TCP port of a role have. */
  private onPort(role: Role, id: string, port: number, why: string) {
    return {
      securityGroupId: this.groupIds[role],
      ipProtocol: "tcp",
      fromPort: port,
      toPort: port,
      description: why,
      tags: tags(this.owner, `${role}-${id.toLowerCase()}`),
    };
  }

  private createGroup(role: Role, vpcId: string): string {
    return new AwsSecurityGroup(this.roles[role], "Resource", {
      vpcId,
      namePrefix: `${this.owner}-${role}-`,
      description: `${role} of the Mesos cluster ${this.owner}`,
      tags: tags(this.owner, role),
      // A changed description replaces the group, and the old one is in use until the machines have moved.
      lifecycle: { createBeforeDestroy: true },
    }).id;
  }

  private allow(rule: PortRule, from: Role): void {
    const label = from === "masters" ? "Masters" : "Agents";
    const common = {
      ipProtocol: rule.protocol,
      fromPort: rule.ports?.[0],
      toPort: rule.ports?.[1],
      description: rule.why,
      tags: tags(this.owner, `${from}-to-${rule.to}`),
    };
    this.rules.push(
      new AwsIngressRule(this.roles[rule.to], `${rule.id}From${label}`, {
        securityGroupId: this.groupIds[rule.to],
        referencedSecurityGroupId: this.groupIds[from],
        ...common,
      }),
      new AwsEgressRule(this.roles[from], `${rule.id}To${rule.to === "masters" ? "Masters" : "Agents"}`, {
        securityGroupId: this.groupIds[from],
        referencedSecurityGroupId: this.groupIds[rule.to],
        ...common,
      }),
    );
  }

  private allowToInternet(role: Role, label: string, to: { cidrIpv4: string } | { cidrIpv6: string }): void {
    for (const { id, port, why } of INTERNET_PORTS) {
      const config = { ...this.onPort(role, id, port, why), ...to };
      this.rules.push(new AwsEgressRule(this.roles[role], `${id}To${label}`, config));
    }
  }
}

/** An inbound rule for each network of a list, all of one family. The list may be a token, such as a Terraform variable. */
export function ingressFromCidrs(
  scope: Construct,
  id: string,
  cidrs: string[],
  rule: Omit<AwsIngressRuleConfig, "cidrIpv4" | "cidrIpv6" | "forEach">,
): AwsIngressRule {
  const iterator = TerraformIterator.fromList(cidrs);
  const resource = new AwsIngressRule(scope, id, {
    forEach: iterator,
    [byFamily(cidrs).ipv6.length > 0 ? "cidrIpv6" : "cidrIpv4"]: Token.asString(iterator.value),
    ...rule,
  });
  countForEach(resource, () => cidrs);
  return resource;
}

/**
 * Refuses a port that must not be opened: one that the machines use among themselves, or that of their SSH servers.
 *
 * @param onMasters whether masters are among the agents
 * @throws ValidationError naming the port, its purpose, and how to reach it instead
 */
export function validateOpenPort(scope: Construct, port: number, sshPort: number, onMasters = false): void {
  validateWholeNumber(scope, "port", port, [1, 65535]);
  const used = usedFor(port, "tcp", onMasters);
  if (used !== undefined) {
    throw new ValidationError(
      scope,
      `'port' must not be one the machines use among themselves, got ${port} (${used}); reach it through SSH`,
    );
  }
  if (port === sshPort)
    throw invalid(scope, "port", "not be that of SSH", port, "use 'adminCidrs' or 'bastionSecurityGroupId'");
}

/**
 * Refuses a text that AWS does not accept as the description of a rule.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_IpRange.html
 */
export function validateDescription(scope: Construct, property: string, text: string): void {
  const form = /^(?!.*\$\{)[A-Za-z0-9 ._:/()#,@[\]+=&;{}!$*-]{1,255}$/;
  validateLiteral(
    scope,
    property,
    text,
    form,
    "at most 255 letters, digits, spaces and ._-:/()#,@[]+=&;{}!$*",
  );
}

/** Refuses an id that cannot be part of a rule's construct id and tags. */
export function validateRuleId(scope: Construct, id: string): void {
  const rule = "at most 64 letters, digits, dots, hyphens and underscores";
  validateLiteral(scope, "id", id, /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, rule);
}
