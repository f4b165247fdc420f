import { DataAwsLb } from "@cdktf/provider-aws/lib/data-aws-lb";
import { DataAwsLbListener } from "@cdktf/provider-aws/lib/data-aws-lb-listener";
import { LbListenerRule as AwsListenerRule } from "@cdktf/provider-aws/lib/lb-listener-rule";
import { dependable, Fn, Lazy, Op, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../../errors";
import {
  argumentsOf,
  blockOf,
  type DeclaredBlock,
  isBlock,
  isRepeated,
  refuseRepeated,
} from "../../private/declared-blocks";
import { validateKinds } from "../../private/property-kinds";
import { soleReference } from "../../private/references";
import { warnAtSynth } from "../../private/synth-output";
import { terraformLiteral } from "../../private/terraform-literal";
import {
  invalid,
  known,
  validateForm,
  validateKnownList,
  validateWholeNumber,
} from "../../private/value-checks";
import { APPLICATION_BALANCER, type Balancer, BalancerParts, DOMAIN_PATTERN } from "./balancer-parts";
import type { LoadBalancerProps } from "./load-balancer-props";

/**
 * The most values in all conditions of a rule, and the last priority.
 *
 * @see https://docs.aws.amazon.com/elasticloadbalancing/latest/application/load-balancer-limits.html
 */
const [MOST_VALUES, LAST_PRIORITY] = [5, 50_000];

const LISTENER_ARN =
  /^arn:aws[a-z-]*:elasticloadbalancing:[a-z0-9-]+:\d{12}:listener\/app\/[\w-]+\/\w+\/\w+$/;

/** Properties that only a new load balancer can have, with the fix. */
const OWN_ONLY = {
  certificateArn: "add it to the listener with LbListenerCertificate",
  accessLogBucket: "turn the logs on in the listener's load balancer",
} as const;

const JOINED_ONLY = ["otherDomainNames", "priority", "securityGroupId", "https", "addOutboundRule"] as const;

/**
 * The part of a `LoadBalancer` that joins an existing listener. It is a scope of its own, so that a change from an own balancer creates a
 * new target group: AWS lets only one balancer use a group.
 *
 * It looks up only what the program does not declare. Terraform would put off such a lookup whenever the resource changes, and replace
 * what depends on its result.
 */
export class JoinedListener extends Construct {
  public readonly listenerArn: string;
  public readonly balancer: Balancer;
  public readonly parts: BalancerParts;
  public readonly isHttps: boolean;
  public readonly isInternal: boolean;
  /** The host names that it forwards. */
  public readonly hosts: string[];
  readonly #owner: Construct;
  readonly #listener: DeclaredBlock;
  readonly #balancer: DeclaredBlock;
  /** The same text for the same security group, as far as the synth can tell. */
  readonly #groupKey: string;

  constructor(
    owner: Construct,
    id: string,
    private readonly props: LoadBalancerProps,
  ) {
    super(owner, id);
    this.#owner = owner;
    const { cluster, listener, domainName, otherDomainNames = [] } = props;
    this.listenerArn = isBlock(listener) ? listener.getStringAttribute("arn") : (listener as string);
    this.#listener =
      declared(this.listenerArn, "listener") ??
      new DataAwsLbListener(this, "Listener", { arn: this.listenerArn });
    const inputs = argumentsOf(this.#listener) as Record<string, string | undefined>;
    const arn = inputs.load_balancer_arn ?? this.#listener.getStringAttribute("load_balancer_arn");
    const balancer = declared(arn, "") ?? new DataAwsLb(this, "Balancer", { arn });
    this.#balancer = balancer;
    const [dnsName, zoneId] = ["dns_name", "zone_id"].map((name) => balancer.getStringAttribute(name)) as [
      string,
      string,
    ];
    this.balancer = { arn, dnsName, zoneId };
    const { internal, security_groups: groups } = argumentsOf(balancer);
    this.isHttps = props.https ?? known(inputs.protocol)?.toUpperCase() !== "HTTP";
    this.isInternal = !(props.internetFacing ?? internal !== true);
    this.hosts = [...new Set([domainName as string, ...otherDomainNames])];

    const listed = known(groups as string[] | undefined);
    if (props.securityGroupId === undefined && listed !== undefined && listed.length !== 1)
      throw new ValidationError(owner, `${GROUP_RULE}, got ${listed.length} groups in ${balancer.node.path}`);
    const given = props.securityGroupId ?? listed?.[0];
    const groupId =
      given ?? Token.asString(Fn.element(Fn.sort(balancer.getListAttribute("security_groups")), 0));
    this.#groupKey = keyOf(given ?? this.listenerArn.replace(/\/\w+$/, ""));
    this.parts = new BalancerParts(this, cluster, APPLICATION_BALANCER, groupId);
    this.refuseTwin();
    this.parts.allowToAgents("", props.port, "tcp", props.addOutboundRule);
  }

  /**
   * Adds the rules that send the requests for its host names to a target group. The balancer's security group belongs to its owner, so
   * the rules themselves admit only `cidrs`.
   */
  public forward(targetGroupArn: string, leadsToRouters: boolean): void {
    const { cluster, cidrs, priority } = this.props;
    const lifecycle = { precondition: this.checks(leadsToRouters) };
    for (const [index, [hosts, networks]] of conditionsOf(this.hosts, cidrs).entries()) {
      const rule = new AwsListenerRule(this, `Rule${index + 1}`, {
        listenerArn: this.listenerArn,
        priority: priority === undefined ? undefined : priority + index,
        condition: [{ hostHeader: { values: hosts } }, { sourceIp: { values: networks } }],
        action: [{ type: "forward", targetGroupArn }],
        tags: this.parts.tags(),
        lifecycle,
      });
      // Until the routers know of the balancer, they would take its address in the VPC for that of each visitor.
      if (leadsToRouters && TerraformStack.of(this) === TerraformStack.of(cluster))
        rule.addOverride(
          "depends_on",
          Lazy.anyValue({ produce: () => cluster._routers.installed.map(dependable) }),
        );
    }
    if (leadsToRouters) warnAtSynth(this.#owner, () => this.missedRoutes());
  }

  /** The settings of the listener and its balancer on which the guards of routes rely. */
  private checks(leadsToRouters: boolean): { condition: string; errorMessage: string }[] {
    const check = (condition: unknown, text: string) => ({
      condition: Token.asString(condition),
      errorMessage: terraformLiteral(`${this.#owner.node.path}: ${text}`),
    });
    const [protocol, port] = [
      Fn.upper(this.#listener.getStringAttribute("protocol")),
      this.#listener.getNumberAttribute("port"),
    ];
    const isAt = (name: string, number: number) => Op.and(Op.eq(protocol, name), Op.eq(port, number));
    const groups = this.#balancer.getListAttribute("security_groups");
    const { securityGroupId } = this.props;
    const mode = this.#balancer.getStringAttribute("xff_header_processing_mode");
    return [
      check(
        this.isHttps ? isAt("HTTPS", 443) : Op.or(isAt("HTTP", 80), isAt("HTTPS", 443)),
        "'listener' must serve HTTPS on port 443, or HTTP on port 80 if 'https' is false; choose such a listener, or set 'https' to false",
      ),
      ...(securityGroupId === undefined ? [check(Op.eq(Fn.lengthOf(groups), 1), GROUP_RULE)] : []),
      ...(leadsToRouters
        ? [
            check(
              Op.and(Op.neq(mode, "preserve"), Op.neq(mode, "remove")),
              "the load balancer of 'listener' must append the visitor's address to X-Forwarded-For, or visitors could pass the " +
                "networks, limits and blocks of routes; set its xff_header_processing_mode to append",
            ),
          ]
        : []),
    ];
  }

  /** AWS refuses a second rule for the same two groups and port. */
  private refuseTwin(): void {
    const { cluster, port } = this.props;
    const twin = this.node.root.node
      .findAll()
      .filter((one) => one instanceof JoinedListener)
      .find(
        (one) =>
          one !== this &&
          one.props.cluster === cluster &&
          one.props.port === port &&
          one.#groupKey === this.#groupKey,
      );
    if (twin === undefined) return;
    throw new ValidationError(
      this.#owner,
      `'listener' must be of another load balancer than that of ${twin.#owner.node.path}, which has the same cluster and port; ` +
        "add the names to its 'otherDomainNames', and give routes their own 'cidrs'",
    );
  }

  /** Warns of routes whose URLs lead elsewhere, because no balancer forwards their host name. */
  private missedRoutes(): string[] {
    const { _routers: routers, _registry: registry } = this.props.cluster;
    const forwarded = routers.balancedHosts;
    if (routers.balancerPath !== this.#owner.node.path || forwarded.some((one) => Token.isUnresolved(one)))
      return [];
    const isForwarded = (host: string) =>
      forwarded.some((one) => (one.startsWith("*") ? host.endsWith(one.slice(1)) : host === one));
    return registry.specs
      .flatMap(({ routes }) => routes.flatMap(({ host }) => known(host)?.toLowerCase() ?? []))
      .filter((host) => !isForwarded(host))
      .map(
        (host) =>
          `the routes for ${host} get no requests from 'listener'; add that name to 'otherDomainNames'`,
      );
  }
}

const GROUP_RULE =
  "'securityGroupId' must be given unless the load balancer of 'listener' has exactly one security group";

/** The single listener or balancer of this program that has an ARN. */
function declared(arn: string, kind: "listener" | ""): DeclaredBlock | undefined {
  const block = blockOf(arn);
  const type = block?.terraformResourceType.replace(/^aws_a?lb_?/, "");
  return block !== undefined && type === kind && !isRepeated(block) ? block : undefined;
}

function keyOf(text: string): string {
  const reference = soleReference(text);
  return reference === undefined ? text : `${reference.originStack.node.path} ${reference.identifier}`;
}

/** Each host name with each network, in rules that AWS accepts. A list that only Terraform knows gets as much space as can be. */
function conditionsOf(hosts: string[], cidrs: string[]): (readonly [hosts: string[], cidrs: string[]])[] {
  const isKnown = !Token.isUnresolved(cidrs);
  const size = isKnown ? Math.min(cidrs.length, Math.max(MOST_VALUES - hosts.length, 3)) : MOST_VALUES - 1;
  const lists = isKnown ? chunks([...new Set(cidrs)], size) : [cidrs];
  return chunks(hosts, MOST_VALUES - size).flatMap((some) => lists.map((list) => [some, list] as const));
}

function chunks(list: string[], size: number): string[][] {
  return Array.from({ length: Math.ceil(list.length / size) }, (_, index) =>
    list.slice(index * size, (index + 1) * size),
  );
}

/** @throws ValidationError for a property that does not go with `listener`, or that needs it */
export function validateListener(scope: Construct, props: LoadBalancerProps): void {
  const { listener } = props;
  if (listener === undefined) {
    const stray = JOINED_ONLY.find((name) => props[name] !== undefined);
    if (stray !== undefined) throw invalid(scope, stray, "come with 'listener'", props[stray], "remove it");
    return;
  }
  const rule = "an LbListener, a DataAwsLbListener, or the ARN of a listener of an application load balancer";
  const block = typeof listener === "string" ? blockOf(listener) : listener;
  if (typeof listener === "string") validateForm(scope, "listener", listener, LISTENER_ARN, rule);
  const type = isBlock(block) ? block.terraformResourceType : typeof listener;
  // The ARN may be an attribute of anything, such as a parameter.
  if (typeof listener === "string" ? /^aws_a?lb$/.test(type) : !/^aws_a?lb_listener$/.test(type))
    throw new ValidationError(scope, `'listener' must be ${rule}, got a value of the type ${type}`);
  refuseRepeated(scope, "listener", listener, "arn");
  validateRules(scope, props);
}

function validateRules(scope: Construct, props: LoadBalancerProps): void {
  const { otherDomainNames, priority, securityGroupId } = props;
  for (const [name, fix] of Object.entries(OWN_ONLY)) {
    const value = props[name as keyof typeof OWN_ONLY];
    if (value !== undefined) throw invalid(scope, name, "be left out with 'listener'", value, fix);
  }
  if (props.domainName === undefined)
    throw new ValidationError(
      scope,
      "'listener' must come with 'domainName', got it alone; give the host name whose requests go to the cluster",
    );
  if (props.cidrs.length === 0)
    throw invalid(scope, "cidrs", "hold a network", [], 'for everyone, give "0.0.0.0/0"');
  validateKinds(scope, props, {
    required: {},
    optional: {
      otherDomainNames: "texts",
      priority: "number",
      securityGroupId: "text",
      https: "flag",
      addOutboundRule: "flag",
    },
  });
  validateKnownList(scope, "otherDomainNames", otherDomainNames);
  for (const name of otherDomainNames ?? [])
    validateForm(
      scope,
      "otherDomainNames",
      name,
      DOMAIN_PATTERN,
      'names like "api.example.com" or "*.example.com"',
    );
  validateForm(
    scope,
    "securityGroupId",
    securityGroupId,
    /^sg-[0-9a-f]+$/,
    'an id like "sg-0123456789abcdef0"',
  );
  const rules = conditionsOf([props.domainName, ...(otherDomainNames ?? [])], props.cidrs).length;
  if (priority !== undefined)
    validateWholeNumber(scope, "priority", priority, [1, LAST_PRIORITY + 1 - rules]);
}
