import { Annotations, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { type Cidr, cidrContains, parseNetwork } from "../../contracts/ipv4";
import { validateCidrs } from "../../network/cidr-checks";
import { refuseUnknown, validateKind } from "../../private/property-kinds";
import { PORT_RULES } from "../../contracts/ports";
import { INTERNET_PORTS, validateDescription } from "./firewall";
import { OutboundProtocol, type OutboundRule } from "./outbound-rule";
import {
  invalid,
  shown,
  validateForm,
  validateKnownList,
  validateWholeNumber,
} from "../../private/value-checks";

const KINDS = {
  port: "number",
  lastPort: "number",
  protocol: "text",
  cidrs: "texts",
  securityGroupId: "text",
  description: "text",
} as const satisfies Record<keyof OutboundRule, string>;

const EVERYWHERE = "0.0.0.0/0";
const SMTP_PORT = 25;

/**
 * Default quota of outbound rules in a security group.
 *
 * @see https://docs.aws.amazon.com/vpc/latest/userguide/amazon-vpc-limits.html#vpc-limits-security-groups
 */
const RULES_QUOTA = 60;

/**
 * Checks the property `outbound` of a cluster, and warns of rules that AWS may not honour.
 *
 * @param taskRange range of the tasks' own addresses
 */
export function validateOutbound(scope: Construct, rules: readonly OutboundRule[], taskRange: string): void {
  validateKnownList(scope, "outbound", rules);
  validateKind(scope, "outbound", rules, { kind: "objects" });
  for (const [index, rule] of rules.entries()) {
    const name = `outbound[${index}]`;
    refuseUnknown(scope, name, rule, Object.keys(KINDS));
    for (const [key, kind] of Object.entries(KINDS)) {
      validateKind(scope, `${name}.${key}`, rule[key as keyof OutboundRule], {
        kind,
        isRequired: key === "port",
      });
    }
    validateTraffic(scope, name, rule);
    validateDestination(scope, name, rule, taskRange);
    validateAgainstInternet(scope, name, rule);
    if (rule.description !== undefined && !Token.isUnresolved(rule.description)) {
      validateDescription(scope, `${name}.description`, rule.description);
    }
  }
}

/** Warns if the agents' security group gets more outbound rules than AWS allows by default. */
export function warnOfQuota(scope: Construct, added: number): void {
  const own = INTERNET_PORTS.length + PORT_RULES.filter(({ from }) => from.includes("agents")).length;
  if (own + added <= RULES_QUOTA) return;
  Annotations.of(scope).addWarning(
    `'outbound' adds ${added} rules to the ${own} that the agents have, but AWS allows ${RULES_QUOTA} by default; ` +
      'use port ranges or larger networks, or raise the quota "Inbound or outbound rules per security group"',
  );
}

function validateTraffic(scope: Construct, name: string, { port, lastPort, protocol }: OutboundRule): void {
  const isKnown = !Token.isUnresolved(port);
  if (isKnown) validateWholeNumber(scope, `${name}.port`, port, [1, 65535]);
  if (lastPort !== undefined && !Token.isUnresolved(lastPort)) {
    validateWholeNumber(scope, `${name}.lastPort`, lastPort, [isKnown ? port : 1, 65535]);
  }
  if (protocol !== undefined && !Object.values(OutboundProtocol).includes(protocol)) {
    throw invalid(scope, `${name}.protocol`, "be OutboundProtocol.TCP or OutboundProtocol.UDP", protocol);
  }
}

function validateDestination(
  scope: Construct,
  name: string,
  { cidrs = [], securityGroupId: group }: OutboundRule,
  taskRange: string,
): void {
  if (cidrs.length === 0 && group === undefined) {
    throw new ValidationError(
      scope,
      `'${name}' must have 'cidrs' or 'securityGroupId', got neither; for any address, use cidrs: ["${EVERYWHERE}"]`,
    );
  }
  const rule = 'an id like "sg-0123456789abcdef0"';
  validateForm(scope, `${name}.securityGroupId`, group, /^sg-[0-9a-f]+$/, rule, "copy it from AWS");
  validateCidrs(scope, `${name}.cidrs`, cidrs);
  if (Token.isUnresolved(cidrs)) return;
  for (const text of cidrs) {
    const cidr = parseNetwork(text);
    if (cidr === undefined || !cidrContains(parseNetwork(taskRange) as Cidr, cidr)) continue;
    throw new ValidationError(
      scope,
      `'${name}.cidrs' must be outside the tasks' own network ${taskRange}, got ${shown(text)}; ` +
        "tasks reach each other without a rule, and for other hosts in that range a new cluster needs a 'weave' with another 'ipRange'",
    );
  }
}

function validateAgainstInternet(
  scope: Construct,
  name: string,
  { port, lastPort = port, protocol, cidrs = [] }: OutboundRule,
): void {
  if (protocol === OutboundProtocol.UDP || lastPort !== port || !cidrs.includes(EVERYWHERE)) return;
  if (INTERNET_PORTS.some((open) => open.port === port)) {
    throw new ValidationError(
      scope,
      `'${name}' must not repeat a rule that every cluster has, got tcp ${port} to ${EVERYWHERE}; ` +
        "remove it, as AWS refuses duplicates",
    );
  }
  if (port === SMTP_PORT) {
    Annotations.of(scope).addWarning(
      `'${name}' opens port ${SMTP_PORT}, which AWS blocks towards the internet by default; send mail to port 587 or 465`,
    );
  }
}
