import { VpcSecurityGroupEgressRule as AwsEgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as AwsIngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import {
  DefaultTokenResolver,
  type ITerraformDependable,
  StringConcat,
  TerraformIterator,
  Token,
  Tokenization,
} from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import { sha256 } from "../../../contracts/hash";
import { tags } from "../../../private/tags";
import { INTERNET_PORTS } from "./firewall";
import { warnOfQuota } from "./outbound-checks";
import { OutboundProtocol, type OutboundRule } from "./outbound-rule";

/** Properties for `Outbound`. */
export interface OutboundProps {
  readonly owner: string;
  readonly agentGroupId: string;
  /** Entries that `validateOutbound` has accepted. */
  readonly rules: readonly OutboundRule[];
}

/**
 * Security group rules for the property `outbound` of a cluster.
 *
 * The id of a rule depends only on its protocol, ports and destination. If it depended on the position in the list, Terraform would turn
 * one rule into a copy of another while it reorders them, and AWS refuses duplicates.
 */
export class Outbound extends Construct {
  /** All rules. Tasks wait for them; machines do not, so that a database and the machines are created side by side. */
  public readonly rules: ITerraformDependable[] = [];
  /** Name of the entry that each id comes from. */
  private readonly entries = new Map<string, string>();

  constructor(
    private readonly cluster: Construct,
    id: string,
    private readonly props: OutboundProps,
  ) {
    super(cluster, id);
    for (const [index, rule] of props.rules.entries()) this.allow(`outbound[${index}]`, rule);
    warnOfQuota(cluster, this.entries.size);
  }

  /** Opens a TCP port to all addresses, unless every cluster has it open or an entry has a rule for it. */
  public allowPort(port: number, description: string): void {
    const covers = ({ port: first, lastPort = first, protocol }: OutboundRule) =>
      protocol !== OutboundProtocol.UDP && first <= port && port <= lastPort;
    if ([...INTERNET_PORTS.map((open) => ({ port: open.port })), ...this.props.rules].some(covers)) return;
    this.allow(description, { port, cidrs: ["0.0.0.0/0"], description });
  }

  private allow(name: string, rule: OutboundRule): void {
    const { port, lastPort = port, protocol = OutboundProtocol.TCP, cidrs = [], securityGroupId } = rule;
    const { owner, agentGroupId } = this.props;
    const common = {
      securityGroupId: agentGroupId,
      ipProtocol: protocol,
      fromPort: port,
      toPort: lastPort,
      description: rule.description ?? "outbound connections of tasks",
      tags: tags(owner, "agents-outbound"),
    };
    const ports = new Set([port, lastPort].map((one) => this.textOf(one, name)));
    const idFor = (destination: string | string[], place: string): string =>
      this.claim(
        name,
        `${protocol} ${[...ports].join("-")} to ${this.textOf(destination, `${name}.${place}`)}`,
      );

    if (Token.isUnresolved(cidrs)) {
      const forEach = TerraformIterator.fromList(cidrs);
      const cidrIpv4 = Token.asString(forEach.value);
      this.rules.push(new AwsEgressRule(this, idFor(cidrs, "cidrs"), { ...common, forEach, cidrIpv4 }));
    } else {
      // No for_each here: it would need the value of each token at plan time.
      for (const [index, cidrIpv4] of cidrs.entries()) {
        this.rules.push(new AwsEgressRule(this, idFor(cidrIpv4, `cidrs[${index}]`), { ...common, cidrIpv4 }));
      }
    }
    if (securityGroupId === undefined) return;
    const id = idFor(securityGroupId, "securityGroupId");
    this.rules.push(
      new AwsEgressRule(this, id, { ...common, referencedSecurityGroupId: securityGroupId }),
      new AwsIngressRule(this, `${id}In`, {
        ...common,
        securityGroupId,
        referencedSecurityGroupId: agentGroupId,
      }),
    );
  }

  /** Returns the construct id for some traffic, like `tcp 587 to 0.0.0.0/0`, and refuses it the second time. */
  private claim(name: string, traffic: string): string {
    const id = `Rule${sha256(traffic).slice(0, 12)}`;
    const earlier = this.entries.get(id);
    if (earlier !== undefined) {
      throw new ValidationError(
        this.cluster,
        `'${name}' must not repeat a rule of '${earlier}', got ${traffic} twice; remove one, as AWS refuses duplicates`,
      );
    }
    this.entries.set(id, name);
    return id;
  }

  /**
   * A value as text, with Terraform's expressions in place of tokens, whose own text changes from synth to synth.
   *
   * @param place placeholder for a lazy value that the program sets only after it has created the cluster
   */
  private textOf(value: string | string[] | number, place: string): string {
    const resolver = new DefaultTokenResolver(new StringConcat());
    try {
      return String(Tokenization.resolve(value, { scope: this, resolver, preparing: false }) ?? place);
    } catch {
      return place;
    }
  }
}
