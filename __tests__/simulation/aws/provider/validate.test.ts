import { join } from "node:path";

import { awsProvider } from "../../../../simulation/aws/provider/aws/aws-provider";
import { Bindings } from "../../../../simulation/aws/provider/bindings";
import { Schemas } from "../../../../simulation/aws/provider/schemas";
import { validateConfig } from "../../../../simulation/aws/provider/validate";
import { type Fields, UNKNOWN } from "../../../../simulation/aws/provider/value";

const schemas = new Schemas(new Bindings("aws", join(__dirname, "../../../..")), awsProvider);

function problems(type: string, config: Fields): string[] {
  const rules = { ...awsProvider.rules(type), combinations: [] };
  return validateConfig(schemas.resource(type), rules, config).map(
    ({ summary, detail }) => `${summary}: ${detail}`,
  );
}

describe("computed attributes cannot be configured", () => {
  test.each([
    ["aws_vpc", { arn: "arn:x" }, '"arn" can\'t be set'],
    ["aws_instance", { public_ip: UNKNOWN }, '"public_ip" can\'t be set'],
    ["aws_instance", { root_block_device: [{ volume_id: "vol-1" }] }, '"volume_id" can\'t be set'],
  ])("%s", (type, config: Fields, text) => {
    expect(problems(type, config)).toEqual([expect.stringContaining(text)]);
    expect(problems(type, config)[0]).toMatch(/^Value for unconfigurable attribute/);
  });
});

describe("values the provider refuses", () => {
  test.each([
    ["aws_vpc", { cidr_block: "10.0.0.0" }, "to be an IPv4 CIDR block, got 10.0.0.0"],
    ["aws_vpc", { cidr_block: "10.0.3.0/16" }, 'did you mean "10.0.0.0/16"?'],
    ["aws_vpc", { cidr_block: "10.0.0.0/8" }, "a network part between 16 and 28, got 10.0.0.0/8"],
    ["aws_route", { destination_cidr_block: "everywhere" }, "to be an IPv4 CIDR block, got everywhere"],
    [
      "aws_vpc_security_group_ingress_rule",
      { cidr_ipv4: "1.2.3.4" },
      "to be an IPv4 CIDR block, got 1.2.3.4",
    ],
    ["aws_vpc_security_group_egress_rule", { to_port: 65536 }, "between -1 and 65535, got 65536"],
    ["aws_instance", { secondary_private_ips: ["10.0.0.4", "host"] }, "to be an IPv4 address, got host"],
    ["aws_instance", { private_ip: "10.0.0" }, "to be an IPv4 address, got 10.0.0"],
    ["aws_instance", { user_data_base64: "#!/bin/sh" }, "expected user_data_base64 to be base64 text"],
    [
      "aws_instance",
      { user_data: "é".repeat(8193) },
      "expected user_data to have a length between 0 and 16384",
    ],
    ["aws_eip", { domain: "classic" }, 'expected domain to be one of ["vpc","standard"], got classic'],
    ["aws_nat_gateway", { connectivity_type: "secret" }, "expected connectivity_type to be one of"],
    ["aws_security_group", { name: "sg-masters" }, "expected name not to match ^sg-"],
    ["aws_security_group", { name_prefix: "a".repeat(230) }, "between 0 and 229"],
    ["aws_instance", { metadata_options: [{ http_put_response_hop_limit: 65 }] }, "between 1 and 64, got 65"],
    [
      "aws_cloudwatch_log_group",
      { retention_in_days: 31 },
      "expected retention_in_days to be one of [0,1,3,",
    ],
    ["aws_secretsmanager_secret", { recovery_window_in_days: 3 }, "between 7 and 30, got 3"],
    ["aws_cloudwatch_log_group", { name_prefix: "flow logs" }, "expected name_prefix to match"],
    ["aws_lb_target_group", { health_check: [{ port: "http" }] }, "expected port to be between 1 and"],
    ["aws_lb_target_group", { deregistration_delay: "1m" }, "to be an integer, got 1m"],
    ["aws_autoscaling_group", { wait_for_capacity_timeout: "10" }, "to be a duration like 10m, got 10"],
    ["aws_iam_role", { name_prefix: "a".repeat(39), assume_role_policy: "{}" }, "between 1 and 38"],
    ["aws_iam_role", { assume_role_policy: "{" }, "expected assume_role_policy to be a JSON object"],
    ["aws_iam_role", { name: "a".repeat(65), assume_role_policy: "{}" }, "length between 1 and 64"],
    ["aws_iam_role_policy", { role: "node", policy: "{" }, "expected policy to be a JSON object"],
    ["aws_lb", { name: "internal-web" }, "expected name not to match ^internal-"],
    ["aws_lb", { name: "-web" }, "expected name not to match ^-"],
    ["aws_lb", { name_prefix: "sock-shop" }, "expected name_prefix to have a length of at most 6"],
    ["aws_lb_target_group", { name: "a".repeat(33) }, "length of at most 32"],
    ["aws_lb_target_group", { target_type: "pod" }, "expected target_type to be one of"],
    [
      "aws_lb_listener",
      {
        load_balancer_arn: "arn:aws:elasticloadbalancing:eu-west-1:123456789012:x",
        default_action: [{ type: "forward" }],
        protocol: "SSH",
      },
      "expected protocol to be one of",
    ],
    ["aws_iam_instance_profile", { name: "a b" }, "expected name to match ^[\\w+=,.@-]*$"],
  ])("are reported for %s: %p", (type, config: Fields, text) => {
    expect(problems(type, config)).toEqual([expect.stringContaining(text)]);
  });

  it("are not checked while they are unknown", () => {
    expect(problems("aws_subnet", { cidr_block: UNKNOWN })).toEqual([]);
    expect(problems("aws_instance", { secondary_private_ips: [UNKNOWN] })).toEqual([]);
  });
});
