import type { Problem } from "../problem";
import type { ProviderDefinition } from "../provider-definition";
import { recordedRules } from "../recorded-rules";
import type { Rules, Settings } from "../rules";
import { blocksIn, type Fields, UNKNOWN } from "../value";
import { text } from "./checks";
import { AUTO_SCALING_GROUP, LAUNCH_TEMPLATE } from "./auto-scaling";
import { completeAwsPlan } from "./common-plan";
import { DATA_SOURCES } from "./data-sources";
import { DNS_RECORD } from "./dns-record";
import { EBS_SNAPSHOT, EBS_VOLUME, VOLUME_ATTACHMENT } from "./ebs";
import { ECR_REPOSITORY } from "./ecr-repository";
import { ELASTIC_IP } from "./elastic-ip";
import { FLOW_LOG } from "./flow-log";
import { genericIdentity } from "./generic";
import { IAM_INSTANCE_PROFILE, IAM_ROLE, IAM_ROLE_POLICY, IAM_ROLE_POLICY_ATTACHMENT } from "./iam";
import { INSTANCE } from "./instance";
import { INTERNET_GATEWAY } from "./internet-gateway";
import { KEY_PAIR } from "./key-pair";
import { LISTENER, LISTENER_RULE, LOAD_BALANCER, TARGET, TARGET_GROUP } from "./load-balancer";
import { LOG_GROUP } from "./log-group";
import { NAT_GATEWAY } from "./nat-gateway";
import { NETWORK_INTERFACE } from "./network-interface";
import { ROUTE, ROUTE_TABLE, ROUTE_TABLE_ASSOCIATION } from "./routes";
import { SECRET, SECRET_VERSION } from "./secrets-manager";
import { DEFAULT_SECURITY_GROUP, SECURITY_GROUP } from "./security-group";
import { EGRESS_RULE, INGRESS_RULE } from "./security-group-rule";
import { SUBNET } from "./subnet";
import { VPC } from "./vpc";

/** Rules of resource types, for behaviour that the bindings do not describe. */
export const AWS_RULES: Readonly<Record<string, Rules>> = {
  aws_autoscaling_group: AUTO_SCALING_GROUP,
  aws_cloudwatch_log_group: LOG_GROUP,
  aws_default_security_group: DEFAULT_SECURITY_GROUP,
  aws_ebs_snapshot: EBS_SNAPSHOT,
  aws_ebs_volume: EBS_VOLUME,
  aws_ecr_repository: ECR_REPOSITORY,
  aws_eip: ELASTIC_IP,
  aws_flow_log: FLOW_LOG,
  aws_iam_instance_profile: IAM_INSTANCE_PROFILE,
  aws_iam_role: IAM_ROLE,
  aws_iam_role_policy: IAM_ROLE_POLICY,
  aws_iam_role_policy_attachment: IAM_ROLE_POLICY_ATTACHMENT,
  aws_instance: INSTANCE,
  aws_internet_gateway: INTERNET_GATEWAY,
  aws_key_pair: KEY_PAIR,
  aws_launch_template: LAUNCH_TEMPLATE,
  aws_lb: LOAD_BALANCER,
  aws_lb_listener: LISTENER,
  aws_lb_listener_rule: LISTENER_RULE,
  aws_lb_target_group: TARGET_GROUP,
  aws_lb_target_group_attachment: TARGET,
  aws_nat_gateway: NAT_GATEWAY,
  aws_network_interface: NETWORK_INTERFACE,
  aws_route: ROUTE,
  aws_route53_record: DNS_RECORD,
  aws_route_table: ROUTE_TABLE,
  aws_route_table_association: ROUTE_TABLE_ASSOCIATION,
  aws_secretsmanager_secret: SECRET,
  aws_secretsmanager_secret_version: SECRET_VERSION,
  aws_security_group: SECURITY_GROUP,
  aws_subnet: SUBNET,
  aws_volume_attachment: VOLUME_ATTACHMENT,
  aws_vpc: VPC,
  aws_vpc_security_group_egress_rule: EGRESS_RULE,
  aws_vpc_security_group_ingress_rule: INGRESS_RULE,
};

/** The provider `hashicorp/aws`. */
export const awsProvider: ProviderDefinition = {
  name: "aws",
  rules: rulesOf,
  dataRules: (type) => recordedRules("data", type),
  dataSource: (type) => DATA_SOURCES[type],
  configure,
  completePlan: completeAwsPlan,
};

function rulesOf(type: string): Rules {
  const rules = AWS_RULES[type] ?? {};
  const recorded = recordedRules("resource", type);
  return {
    ...rules,
    ...recorded,
    limits: { ...recorded.limits, ...rules.limits },
    replacedBy: [...(recorded.replacedBy ?? []), "region"],
    create: (object, world) => ({ ...genericIdentity(type, world), ...rules.create?.(object, world) }),
  };
}

/** @see https://registry.terraform.io/providers/hashicorp/aws/latest/docs#provider-configuration */
function configure(config: Fields): Settings | readonly Problem[] {
  const region = config.region ?? process.env.AWS_REGION ?? process.env.AWS_DEFAULT_REGION ?? null;
  if (region === null) {
    const detail = "Set region in the provider's configuration, or AWS_REGION in the environment.";
    return [{ summary: "Missing region", detail, attribute: "region" }];
  }
  const problem = wrongKeys(config);
  return problem === undefined
    ? { region, defaultTags: blocksIn(config.default_tags)[0]?.tags ?? null }
    : [problem];
}

/**
 * Refuses access keys as the provider and STS do. If one of them is configured, the provider reads none from the environment.
 *
 * @see https://github.com/hashicorp/aws-sdk-go-base/blob/main/credentials.go
 */
function wrongKeys(config: Fields): Problem | undefined {
  const keys = [config.access_key, config.secret_key, config.token];
  const [access, secret, token] = keys.map(text);
  if (keys.some((key) => key === UNKNOWN) || (!access && !secret && !token)) return undefined;
  if (!access || !secret) {
    return {
      summary: "No valid credential sources found",
      detail: "Error: failed to refresh cached credentials, static credentials are empty",
    };
  }
  if (access.startsWith("ASIA") === Boolean(token)) return undefined;
  return {
    summary:
      "Retrieving AWS account details: validating provider credentials: retrieving caller identity from STS",
    detail: "api error InvalidClientTokenId: The security token included in the request is invalid.",
  };
}
