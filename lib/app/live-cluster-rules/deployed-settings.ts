import { existsSync, readFileSync, statSync } from "node:fs";
import { CLUSTER_OUTPUT } from "../state/cluster-output";
import type { SettingValues } from "../settings/schema";

/** Settings of a deployed stack, as far as they are known. */
export type DeployedSettings = Partial<SettingValues>;

/** The parts of a state file that we read. */
interface State {
  readonly outputs?: Readonly<Record<string, { readonly value?: unknown }>>;
  readonly resources?: readonly StateResource[];
}

interface StateResource {
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly instances?: readonly { readonly attributes?: Readonly<Record<string, unknown>> }[];
}

/** Construct id of the resource that records the settings in the state. */
export const SETTINGS_RECORD = "Settings";

/** Beginning of the keys that `keepData` adds to that record. */
export const KEPT_PREFIX = "kept_";

/**
 * Pattern for the id of an existing VPC. Releases up to 0.3.0 recorded it in place of `flowLogDays`, at the end of a sentence. It is valid
 * in JavaScript and in Terraform.
 */
export const VPC_IN_FLOW_LOG_DAYS = "vpc-.+";

/** Name in Terraform of the resource in the stack `mesos` that `copyHistory` creates for the monitoring. */
export const HISTORY_COPY = "Cluster_Volumes_monitoring-history_History_01D6D417";

/** A deployed cluster, as far as a local state shows it. */
export interface DeployedCluster {
  /** Settings that the last deploy recorded; none if the state has no record. */
  readonly recorded: DeployedSettings;
  /** Settings derived from a state without a record. */
  readonly unrecorded: DeployedSettings;
  /** The texts that `keepData` has recorded, by their keys. `monitoring` also follows from the resources. */
  readonly kept?: Readonly<Record<string, string>>;
  /** Id of the VPC that the setting `network` named in the last deploy. */
  readonly existingVpc?: string;
  /** Region of the masters. */
  readonly region?: string;
  /** Whether nothing is deployed. A file that only Terraform can read, as it is encrypted, counts as deployed. */
  readonly isEmpty: boolean;
}

/** Reads a state file once for all that it shows. Without a file, nothing is known. */
export function readDeployedCluster(stateFile: string | undefined): DeployedCluster {
  const state = stateFile === undefined ? {} : readState(stateFile);
  const hasNoText = !existsSync(stateFile ?? "") || statSync(stateFile ?? "").size === 0;
  return {
    ...withVpcApart(recordedSettings(state)),
    unrecorded: deployedSettings(state),
    kept: keptKeys(state),
    region: regionIn(state),
    isEmpty: state.resources?.every(({ mode }) => mode !== "managed") ?? hasNoText,
  };
}

/** Whether a stack has resources in AWS, as far as a local state shows it. */
export function hasAwsResources(stateFile: string | undefined): boolean {
  const { resources = [] } = stateFile === undefined ? {} : readState(stateFile);
  return resources.some(({ mode, type }) => mode === "managed" && type.startsWith("aws_"));
}

function recordedSettings({ resources = [] }: State): DeployedSettings {
  const record = resources.find(isRecord);
  const output = record?.instances?.[0]?.attributes?.output as { value?: DeployedSettings } | undefined;
  return output?.value ?? {};
}

/** Separates the id of an existing VPC from the other recorded settings. */
function withVpcApart({
  existingVpc,
  ...recorded
}: DeployedSettings & { readonly existingVpc?: string }): Pick<DeployedCluster, "recorded" | "existingVpc"> {
  const earlier = new RegExp(VPC_IN_FLOW_LOG_DAYS).exec(String(recorded.flowLogDays))?.[0];
  if (earlier !== undefined) return { recorded: { ...recorded, flowLogDays: 0 }, existingVpc: earlier };
  return { recorded, existingVpc: existingVpc || undefined };
}

function keptKeys(state: State): Record<string, string> {
  const recorded = Object.entries(recordedSettings(state))
    .filter(([key]) => key.startsWith(KEPT_PREFIX))
    .map(([key, text]) => [key.slice(KEPT_PREFIX.length), String(text)]);
  return {
    ...(state.resources?.some(isOfMonitoring) && { monitoring: "true" }),
    ...Object.fromEntries(recorded),
  };
}

function isOfMonitoring({ name, instances = [] }: StateResource): boolean {
  if (name === HISTORY_COPY) return instances.some(({ attributes }) => attributes?.triggers_replace);
  return name.startsWith("SockShop_Monitoring_Prometheus_") && instances.length > 0;
}

function regionIn({ resources = [] }: State): string | undefined {
  const interfaces = resources.filter(({ type }) => type === "aws_network_interface");
  const [first] = interfaces.flatMap(({ instances = [] }) => instances);
  return first?.attributes?.region as string | undefined;
}

function isRecord({ mode, type, name }: StateResource): boolean {
  return mode === "managed" && type === "terraform_data" && name === SETTINGS_RECORD;
}

/** Reads a state file. A missing or broken one counts as empty, because Terraform reports the problem. */
function readState(file: string): State {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as State;
  } catch {
    return {};
  }
}

/** Derives the settings from the content of a state without a record. Such a state does not show the setting `tls`. */
export function deployedSettings({ outputs, resources = [] }: State): DeployedSettings {
  const managed = resources.filter(({ mode }) => mode === "managed");
  if (managed.some(isRecord)) return {};
  const attributes = (type: string, where: (attributes: Attributes) => boolean = () => true) =>
    managed
      .filter((resource) => resource.type === type)
      .flatMap(({ instances = [] }) => instances.map((instance) => instance.attributes ?? {}))
      .find(where);
  const cluster = outputs?.[CLUSTER_OUTPUT]?.value as ClusterOutput | undefined;
  const typeOf = (role: string) =>
    attributes("aws_instance", ({ tags }) => nameIn(tags).endsWith(`-${role}-1`))?.instance_type;
  const balancer = attributes("aws_lb");
  const record = attributes("aws_route53_record");
  const [accessLogs] = (balancer?.access_logs ?? []) as { bucket?: string; enabled?: boolean }[];
  return known({
    clusterName: cluster?.name,
    masterCount: cluster?.masters?.length,
    masterType: typeOf("master"),
    agentCount: cluster?.agents?.length,
    agentType: typeOf("agent"),
    loadBalancer: balancer === undefined ? undefined : true,
    domainName: balancer && (record?.name ?? domainOf(outputs?.shop_urls?.value, balancer.dns_name)),
    hostedZoneId: record?.zone_id,
    certificateArn: attributes("aws_lb_listener", ({ port }) => port === 443)?.certificate_arn,
    accessLogBucket: accessLogs?.enabled === true ? accessLogs.bucket : undefined,
    flowLogDays: attributes("aws_flow_log") && attributes("aws_cloudwatch_log_group")?.retention_in_days,
  });
}

type Attributes = Readonly<Record<string, unknown>>;

interface ClusterOutput {
  readonly name?: string;
  readonly masters?: readonly unknown[];
  readonly agents?: readonly unknown[];
}

function nameIn(tags: unknown): string {
  return String((tags as { Name?: unknown } | null | undefined)?.Name);
}

/** Domain name in the URL of the shop; `undefined` if it is the load balancer's own name. */
function domainOf(urls: unknown, dnsName: unknown): string | undefined {
  const host = Array.isArray(urls) ? /^https?:\/\/(.+)$/.exec(String(urls[0]))?.[1] : undefined;
  return host === dnsName ? undefined : host;
}

function known(values: Readonly<Record<string, unknown>>): DeployedSettings {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(entries) as DeployedSettings;
}
