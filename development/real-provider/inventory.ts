import type { Moto } from "../../simulation/aws/moto/moto";

/** Calls that list what stacks create, by service, with the version of its API. */
const LISTS: readonly (readonly [service: string, version: string, actions: readonly string[]])[] = [
  [
    "ec2",
    "2016-11-15",
    [
      "DescribeAddresses",
      "DescribeFlowLogs",
      "DescribeInternetGateways",
      "DescribeLaunchTemplates",
      "DescribeNetworkInterfaces",
      "DescribeRouteTables",
      "DescribeSecurityGroups",
      "DescribeSubnets",
      "DescribeVolumes",
      "DescribeVpcs",
    ],
  ],
  ["iam", "2010-05-08", ["ListInstanceProfiles", "ListRoles"]],
  ["elasticloadbalancing", "2015-12-01", ["DescribeLoadBalancers", "DescribeTargetGroups"]],
  ["autoscaling", "2011-01-01", ["DescribeAutoScalingGroups"]],
  ["rds", "2014-10-31", ["DescribeDBInstances", "DescribeDBSubnetGroups"]],
];

/** JSON services, with the call that lists what stacks create. */
const JSON_LISTS = { logs: "Logs_20140328.DescribeLogGroups", secretsmanager: "secretsmanager.ListSecrets" };

/** Ids and ARNs in an answer. The id of a request is neither. */
const IDS = /\b(?:eipalloc|eni|fl|igw|lt|rtb|sg|subnet|vol|vpc)-[0-9a-f]{8,}\b|arn:aws:[^<"]+/g;

/** Ids and ARNs of everything that exists in a region of moto, and in IAM. */
export async function inventory(moto: Moto, region?: string): Promise<string[]> {
  const queries = LISTS.flatMap(([service, Version, actions]) =>
    actions.map((Action) => moto.send(service, { region, body: new URLSearchParams({ Version, Action }) })),
  );
  const others = Object.entries(JSON_LISTS).map(([service, target]) =>
    moto.send(service, {
      region,
      headers: { "content-type": "application/x-amz-json-1.1", "x-amz-target": target },
      body: "{}",
    }),
  );
  const responses = await Promise.all([...queries, ...others]);
  return [...new Set(responses.flatMap((response) => response.match(IDS) ?? []))].sort();
}
