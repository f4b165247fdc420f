import { VpcSecurityGroupEgressRule as AwsEgressRule } from "@cdktf/provider-aws/lib/vpc-security-group-egress-rule";
import { VpcSecurityGroupIngressRule as AwsIngressRule } from "@cdktf/provider-aws/lib/vpc-security-group-ingress-rule";
import {
  DefaultTokenResolver,
  type ITerraformDependable,
  Lazy,
  StringConcat,
  TerraformIterator,
  type TerraformResource,
  TerraformStack,
  Token,
  Tokenization,
} from "cdktf";
import { Construct } from "constructs";
import { attempt } from "../../contracts/attempt";
import { ValidationError } from "../../errors";
import { sha256 } from "../../contracts/hash";
import { referencesIn } from "../../private/references";
import { tags } from "../../private/tags";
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

/** The two rules for a port of a security group. */
interface Connection {
  readonly rules: readonly TerraformResource[];
  /** The entry or the task that has asked for them first. */
  readonly name: string;
}

/**
 * Security group rules for the property `outbound` of a cluster, and for `allowTo` of the tasks in one stack.
 *
 * The id of a rule depends only on its protocol, ports and destination. If it depended on the position in the list, Terraform would turn
 * one rule into a copy of another while it reorders them, and AWS refuses duplicates.
 */
export class Outbound extends Construct {
  /** All rules. Tasks wait for them; machines do not, so that a database and the machines are created side by side. */
  public readonly rules: ITerraformDependable[] = [];
  /** Name of the entry that each id comes from. */
  private readonly entries = new Map<string, string>();
  /** By their `keyOf`. */
  private readonly connections = new Map<string, Connection>();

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

  /**
   * Opens a TCP port of a security group, unless that has happened already, and returns the two rules. AWS refuses duplicates, so the rules
   * of another stack give way to those of the cluster's own.
   */
  public allowGroup(task: Construct, port: number, securityGroupId: string): readonly TerraformResource[] {
    const key = this.keyOf({ port, securityGroupId });
    const known = this.connections.get(key);
    if (known !== undefined) return known.rules;
    this.allow(task.node.path, { port, securityGroupId });
    const { rules } = this.connections.get(key) as Connection;
    if (this.isOfCluster) return rules;
    const others = () => this.inOtherStacks.filter(({ connections }) => connections.has(key));
    const isCovered = () => others().some(({ isOfCluster }) => isOfCluster);
    for (const rule of rules)
      rule.addOverride("count", Lazy.anyValue({ produce: () => (isCovered() ? 0 : undefined) }));
    const refusal = ({ connections }: Outbound) =>
      `'target' of allowTo must not repeat a rule of another stack, got that of ${connections.get(key)?.name}, and AWS refuses duplicates; ` +
      "the rule serves all tasks, so remove the newer call, or put the rule into 'outbound' of the cluster";
    task.node.addValidation({ validate: () => (isCovered() ? [] : others().map(refusal)) });
    return rules;
  }

  /** Whether its stack has the agents' group. */
  private get isOfCluster(): boolean {
    return "agentSecurityGroupId" in this.cluster;
  }

  private get inOtherStacks(): Outbound[] {
    const all = this.node.root.node.findAll().filter((one) => one instanceof Outbound);
    return all.filter((one) => one !== this && one.props.agentGroupId === this.props.agentGroupId);
  }

  /** The same text for the same traffic in all stacks. */
  private keyOf({
    port,
    lastPort = port,
    protocol = OutboundProtocol.TCP,
    securityGroupId = "",
  }: OutboundRule): string {
    const stacksOf = (value: unknown) => referencesIn(value).map(({ originStack }) => originStack.node.path);
    return JSON.stringify([
      protocol,
      ...[port, lastPort, securityGroupId].map((one) => [this.textOf(one, `${one}`), stacksOf(one)]),
    ]);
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
    const idFor = (destination: string | string[], place: string): string => {
      const traffic = `${protocol} ${[...ports].join("-")} to ${this.textOf(destination, `${name}.${place}`)}`;
      // The groups of two stacks may have the same address.
      const stack = referencesIn(destination)[0]?.originStack ?? TerraformStack.of(this);
      const isOfOther = !this.isOfCluster && stack !== TerraformStack.of(this);
      return this.claim(name, isOfOther ? `${traffic} of ${stack.node.id}` : traffic);
    };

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
    const rules = [
      new AwsEgressRule(this, id, { ...common, referencedSecurityGroupId: securityGroupId }),
      new AwsIngressRule(this, `${id}In`, {
        ...common,
        securityGroupId,
        referencedSecurityGroupId: agentGroupId,
      }),
    ];
    this.rules.push(...rules);
    this.connections.set(this.keyOf(rule), { rules, name });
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
    const options = { scope: this, resolver, preparing: false };
    return attempt(() => String(Tokenization.resolve(value, options) ?? place)) ?? place;
  }
}
