/** Finds the settings of the demo shop that a deploy has forgotten, where an old state has no record for Terraform to compare. */
import { chooseCluster, type StackOutputs } from "../../client/cluster/outputs/cluster-outputs";
import { type Block, blocksOf, listOf } from "../../client/stacks/template";
import { type StoredState, valueIn } from "../../client/cluster/stored-state";
import type { OldStack } from "./facts";
import { instancesIn, instancesOfType } from "./state";

const RECORD = "Settings";

/**
 * A refusal for each such setting.
 *
 * @param stacks those of the cluster, its own first
 * @param planned the input of the record in the plan of that one, with the values of its variables
 */
export function forgottenSettings(stacks: readonly OldStack[], planned: Block = {}): string[] {
  const [home] = stacks;
  const record = home?.template.resource?.terraform_data?.[RECORD];
  if (home === undefined || record === undefined || home.template.variable?.cluster_name === undefined)
    return [];
  const ignored = listOf(blocksOf(record.lifecycle)[0]?.ignore_changes);
  const [stored] = instancesIn(home.state, RECORD).map((one) => valueIn(one, "input") as Block);
  const declared = { ...(record.input as Block), ...planned };
  const unset = Object.entries(stored === undefined ? derivedSettings(home.state) : {}).filter(
    ([name, value]) =>
      value !== undefined &&
      value !== null &&
      ignored.includes(`input.${name}`) &&
      String(value) !== String(declared[name]),
  );
  const vpc = /vpc-.+/.exec(String(stored?.flowLogDays))?.[0];
  const isOnAws = instancesOfType(home.state, "aws_instance").length > 0;
  return [
    ...unset.map(
      ([name, value]) => `${name} is not set, so this deploy would change it; ${addLine(name, value)}`,
    ),
    ...(vpc !== undefined && declared.existingVpc === ""
      ? [`the cluster is in the VPC ${vpc}; put "network" back into "context" in cdktf.json`]
      : []),
    ...(isOnAws &&
    stored?.sshUser === undefined &&
    stored?.machineSystem === undefined &&
    !/\bubuntu\b/.test(String(declared.sshUser ?? "ubuntu"))
      ? ['the machines run Ubuntu, and a live cluster cannot move to Debian; take "machineSystem" back']
      : []),
    ...(stored?.kept_monitoring === undefined &&
    ignored.includes("input.kept_monitoring") &&
    stacks.some(({ state }) => hasMonitoring(state))
      ? [
          `monitoring is not set, so this deploy would remove it, and delete its history; ${addLine("monitoring", true)}`,
        ]
      : []),
  ];
}

/** A refusal if a stack would move its machines to another region. Terraform would find none there, and plan a new cluster. */
export function otherRegion({ state }: OldStack, region: unknown): string[] {
  const live = instancesOfType(state, "aws_network_interface")[0]?.attributes?.region;
  if (typeof live !== "string" || typeof region !== "string" || live === region) return [];
  return [`the cluster is in ${live}, but aws_region is ${region}; set it to ${live} again`];
}

function addLine(name: string, value: unknown): string {
  return `add this line to "context" in cdktf.json: "${name}": ${JSON.stringify(value)}`;
}

function hasMonitoring(state: StoredState): boolean {
  return (
    instancesIn(state, /^SockShop_Monitoring_Prometheus_/).length > 0 ||
    instancesIn(state, /^Cluster_Volumes_monitoring-history_History_/).some((one) =>
      valueIn(one, "triggers_replace"),
    )
  );
}

/** Format 1 recorded no settings, but its resources show all except `tls`, which the plan names if it changes. */
function derivedSettings(state: StoredState): Block {
  const all = (type: string) => instancesOfType(state, type).map(({ attributes = {} }) => attributes);
  const outputs = (state.outputs ?? {}) as StackOutputs;
  const cluster = chooseCluster(outputs);
  const typeOf = (role: string) =>
    all("aws_instance").find(({ tags }) => String((tags as Block | null)?.Name).endsWith(`-${role}-1`))
      ?.instance_type;
  const [[balancer], [record]] = [all("aws_lb"), all("aws_route53_record")];
  const [accessLogs] = blocksOf(balancer?.access_logs);
  const host = /^https?:\/\/(.+)$/.exec(cluster?.urls[0] ?? "")?.[1];
  return {
    clusterName: (outputs.cluster?.value as Block | undefined)?.name,
    masterCount: cluster?.masters.length,
    masterType: typeOf("master"),
    agentCount: cluster?.agents.length,
    agentType: typeOf("agent"),
    loadBalancer: balancer && true,
    domainName: balancer && (record?.name ?? (host === balancer.dns_name ? undefined : host)),
    hostedZoneId: record?.zone_id,
    certificateArn: all("aws_lb_listener").find(({ port }) => port === 443)?.certificate_arn,
    accessLogBucket: accessLogs?.enabled === true ? accessLogs.bucket : undefined,
    flowLogDays: all("aws_flow_log")[0] && all("aws_cloudwatch_log_group")[0]?.retention_in_days,
  };
}
