import type { Fields } from "../../simulation/aws/provider/value";
import type { Kind } from "./queried-aws";

/** A resource or data source that is wrong, or looks so. */
export interface WrongResource {
  readonly kind: Kind;
  readonly type: string;
  /** Its fault. */
  readonly fault: string;
  readonly config: Fields;
  /** Whether the real provider refuses it. It leaves the others to AWS. */
  readonly refused: boolean;
}

type Case = readonly [fault: string, config: Fields, verdict?: "accepted"];

const GROUP = "sg-0123456789abcdef0";
const VPC = "vpc-0123456789abcdef0";
const SUBNET = "subnet-0123456789abcdef0";
const TABLE = "rtb-0123456789abcdef0";
const INTERFACE = [{ network_interface_id: "eni-0123456789abcdef0" }];
const BALANCING = "arn:aws:elasticloadbalancing:eu-west-1:123456789012";
const BALANCER = `${BALANCING}:loadbalancer/app/x/0123456789abcdef`;
const LONG = "x".repeat(300);
const TRUST = JSON.stringify({
  Version: "2012-10-17",
  Statement: [{ Effect: "Allow", Action: "sts:AssumeRole", Principal: { Service: "ec2.amazonaws.com" } }],
});

const MACHINE = { ami: "ami-0123456789abcdef0", instance_type: "t3.small" };
const RULE = { security_group_id: GROUP, ip_protocol: "tcp", from_port: 80, to_port: 80 };
const ANYWHERE = { cidr_ipv4: "10.0.0.0/8" };
const TARGETS = { port: 80, protocol: "HTTP", vpc_id: VPC };
const SSH = { protocol: "tcp", from_port: 22, to_port: 22 };
const RECORD = { zone_id: "Z1", name: "x", type: "A" };

const RESOURCES: Readonly<Record<string, readonly Case[]>> = {
  aws_vpc: [
    ["an address that is not the network's first", { cidr_block: "10.0.0.1/16" }],
    ["a network that is too large", { cidr_block: "10.0.0.0/8" }],
  ],
  aws_subnet: [["an address that is not the network's first", { vpc_id: VPC, cidr_block: "10.0.1.1/24" }]],
  aws_vpc_security_group_ingress_rule: [
    ["two sources", { ...RULE, ...ANYWHERE, referenced_security_group_id: GROUP }],
    ["no source", RULE],
    ["a port that does not exist", { ...RULE, ...ANYWHERE, from_port: 70000, to_port: 70000 }],
    ["an unknown protocol", { ...RULE, ...ANYWHERE, ip_protocol: "tcpp" }, "accepted"],
    ["an address that is not the network's first", { ...RULE, cidr_ipv4: "10.0.0.7/8" }],
    ["ports for all protocols", { ...RULE, ...ANYWHERE, ip_protocol: "-1" }, "accepted"],
    ["ports in the wrong order", { ...RULE, ...ANYWHERE, from_port: 90 }, "accepted"],
  ],
  aws_instance: [
    ["too much user data", { ...MACHINE, user_data: "x".repeat(17_000) }],
    ["user data that is not base64", { ...MACHINE, user_data_base64: "%%%" }],
    ["user data twice", { ...MACHINE, user_data: "x", user_data_base64: "eA==" }],
    ["a subnet and an interface", { ...MACHINE, subnet_id: SUBNET, primary_network_interface: INTERFACE }],
    [
      "groups and an interface",
      { ...MACHINE, vpc_security_group_ids: [GROUP], primary_network_interface: INTERFACE },
    ],
    ["an unknown type of volume", { ...MACHINE, root_block_device: [{ volume_type: "gp9" }] }],
    [
      "metadata options that do not exist",
      { ...MACHINE, metadata_options: [{ http_tokens: "yes", http_put_response_hop_limit: 100 }] },
    ],
    ["no image", { instance_type: "t3.small" }],
    ["an unknown market", { ...MACHINE, instance_market_options: [{ market_type: "cheap" }] }],
  ],
  aws_iam_role: [
    ["a name that is too long", { name: LONG, assume_role_policy: TRUST }],
    ["a prefix that is too long", { name_prefix: "x".repeat(60), assume_role_policy: TRUST }],
    ["a policy that is not JSON", { assume_role_policy: "{not json" }],
    ["a space in the name", { name: "a b", assume_role_policy: TRUST }],
  ],
  aws_iam_role_policy: [["a policy that is not JSON", { role: "x", policy: "{not json" }]],
  aws_iam_instance_profile: [["a slash in the name", { name: "a/b" }]],
  aws_lb: [
    ["a name that is too long", { name: "x".repeat(37), subnets: [SUBNET] }],
    ["a name for balancers of AWS", { name: "internal-x", subnets: [SUBNET] }],
    ["an underscore in the name", { name: "a_b", subnets: [SUBNET] }],
    ["no subnets", { name: "none" }],
  ],
  aws_lb_target_group: [
    ["a prefix that is too long", { ...TARGETS, name_prefix: "longer-than-6" }],
    ["a port that does not exist", { ...TARGETS, port: 0 }],
    ["no VPC", { port: 80, protocol: "HTTP" }, "accepted"],
    ["health checks that do not exist", { ...TARGETS, health_check: [{ interval: 1, timeout: 500 }] }],
  ],
  aws_lb_listener: [
    [
      "a redirect to nowhere",
      { load_balancer_arn: BALANCER, port: 80, default_action: [{ type: "redirect" }] },
      "accepted",
    ],
    [
      "HTTPS without a certificate",
      {
        load_balancer_arn: BALANCER,
        port: 443,
        protocol: "HTTPS",
        default_action: [
          { type: "forward", target_group_arn: `${BALANCING}:targetgroup/x/0123456789abcdef` },
        ],
      },
      "accepted",
    ],
  ],
  aws_cloudwatch_log_group: [
    ["a period that CloudWatch does not have", { retention_in_days: 31 }],
    ["a space in the name", { name: "a b" }],
  ],
  aws_ecr_repository: [["an unknown kind of tags", { name: "web", image_tag_mutability: "SOMETIMES" }]],
  aws_flow_log: [
    ["an unknown kind of traffic", { traffic_type: "SOME", vpc_id: VPC }],
    ["no source", { traffic_type: "ALL" }],
  ],
  aws_eip: [["an unknown domain", { domain: "none" }]],
  aws_route: [
    ["no destination and no target", { route_table_id: TABLE }],
    [
      "an address that is not the network's first",
      { route_table_id: TABLE, destination_cidr_block: "10.0.0.1/8", gateway_id: "igw-0123456789abcdef0" },
    ],
  ],
  aws_route_table_association: [["no subnet", { route_table_id: TABLE }]],
  aws_autoscaling_group: [
    [
      "sizes in the wrong order",
      { min_size: 5, max_size: 1, launch_configuration: "x", availability_zones: ["eu-west-1a"] },
      "accepted",
    ],
    ["no template", { min_size: 1, max_size: 1 }],
  ],
  aws_autoscaling_lifecycle_hook: [
    ["an unknown transition", { name: "x y", autoscaling_group_name: "x", lifecycle_transition: "leaving" }],
  ],
  aws_launch_template: [
    ["a prefix that is too long", { name_prefix: LONG }],
    ["tags for an unknown type", { tag_specifications: [{ resource_type: "nothing" }] }],
  ],
  aws_secretsmanager_secret: [["a recovery time that does not exist", { recovery_window_in_days: 3 }]],
  aws_secretsmanager_secret_version: [
    ["two values", { secret_id: "x", secret_string: "a", secret_binary: "YQ==" }],
  ],
  aws_route53_record: [
    ["an unknown type", { ...RECORD, type: "AB", ttl: 60, records: ["192.0.2.1"] }],
    ["no value", RECORD],
  ],
  aws_nat_gateway: [
    ["no address", { subnet_id: SUBNET }, "accepted"],
    ["an unknown kind", { subnet_id: SUBNET, connectivity_type: "none" }],
  ],
  aws_key_pair: [["a name and a prefix", { key_name: "a", key_name_prefix: "b", public_key: "x" }]],
  aws_security_group: [
    ["a name like an id", { name: "sg-foo" }],
    ["a description that is too long", { description: LONG }],
    ["a character that EC2 does not accept", { description: "a < b" }, "accepted"],
    ["an address that is not the network's first", { ingress: [{ ...SSH, cidr_blocks: ["10.0.0.7/8"] }] }],
    [
      "ports for all protocols",
      { ingress: [{ ...SSH, protocol: "-1", cidr_blocks: ["10.0.0.0/8"] }] },
      "accepted",
    ],
  ],
  aws_network_interface: [
    ["an address that does not exist", { subnet_id: SUBNET, private_ips: ["10.0.0.300"] }, "accepted"],
  ],
  aws_ssm_parameter: [["an unknown type", { name: "x", type: "Text", value: "x" }]],
  aws_volume_attachment: [["no volume", { device_name: "/dev/sdh", instance_id: "i-0123456789abcdef0" }]],
  aws_ebs_volume: [["no size", { availability_zone: "eu-west-1a" }]],
};

const DATA_SOURCES: Readonly<Record<string, readonly Case[]>> = {
  aws_ami: [["no owner and no filter", { most_recent: true }, "accepted"]],
  aws_availability_zones: [["an unknown state", { state: "gone" }]],
};

function casesOf(kind: Kind, cases: Readonly<Record<string, readonly Case[]>>): WrongResource[] {
  return Object.entries(cases).flatMap(([type, ofType]) =>
    ofType.map(([fault, config, decision]) => ({ kind, type, fault, config, refused: !decision })),
  );
}

/** Wrong resources, with the decision of the real provider. CI asks both providers about each. */
export const WRONG_RESOURCES: readonly WrongResource[] = [
  ...casesOf("resource", RESOURCES),
  ...casesOf("data", DATA_SOURCES),
];
