import { SOURCES } from "./artifact-settings";
import { BASTION, GROUPS, HOSTS, NETWORK, OUTBOUND } from "./context-objects";
import { commaList, LIST_FORMS } from "./context-text";
import {
  COUNT,
  type Kind,
  MEMORY_MIB,
  number,
  type PlainKind,
  TEXT,
  TRUE_OR_FALSE,
  wholeNumber,
} from "./kinds";
import { DEFAULT_SYSTEM, MACHINE_SYSTEM, PROTECTION } from "./choices";
import { ALERTS, MONITORING_PAGE } from "./monitoring-settings";
import { S3_STATE } from "./s3-state";

/** A key of `context` in cdktf.json. */
interface ContextKey<T> {
  /** The kind of value it takes, with its range. What a value means is checked by the construct that gets it. */
  readonly kind: Kind<T> | PlainKind<T>;
  readonly description: string;
  /** Whether an environment variable overrides the file. */
  readonly hasVariable?: true;
  /** Whether it is refused together with `hosts`: only machines on AWS have it, or it follows from the hosts. */
  readonly excludesHosts?: true;
}

/** A key with a plain value: a setting. It is also a Terraform variable, which refuses other values. */
interface Setting<T> extends ContextKey<T> {
  readonly kind: PlainKind<T>;
  /** The value if it is set nowhere. An empty text or 0 means none. */
  readonly default: T;
  /** Whether it has no effect without `loadBalancer`. */
  readonly needsLoadBalancer?: true;
}

function setting<T>(kind: PlainKind<T>, value: T, description: string): Setting<T> {
  return { kind, default: value, description, hasVariable: true };
}

function onAws<T>(kind: PlainKind<T>, value: T, description: string): Setting<T> {
  return { ...setting(kind, value, description), excludesHosts: true };
}

function ofBalancer(description: string): Setting<string> {
  return { ...onAws(TEXT, "", description), needsLoadBalancer: true };
}

/**
 * The settings. `TF_VAR_<name>` does not work for them, because the CLI of cdktf hides those variables from the program.
 *
 * @see https://github.com/hashicorp/terraform-cdk/blob/v0.21.0/packages/%40cdktf/cli-core/src/lib/synth-stack.ts
 */
const SETTINGS = {
  clusterName: setting(
    TEXT,
    "sock-shop",
    "Prefix of all names in AWS, and value of the tag cdktf-mesos:cluster",
  ),
  clusterTags: onAws(
    commaList(LIST_FORMS.clusterTags),
    "",
    "Tags of all resources in AWS, like CostCenter=42,Owner=me",
  ),
  clusterZones: onAws(
    commaList(LIST_FORMS.clusterZones),
    "",
    "Two availability zones, like eu-west-1b,eu-west-1c; cannot change on a live cluster",
  ),
  masterCount: onAws(COUNT, 1, "Number of masters: 1, 3 or 5; a live cluster can only go from 1 to 3"),
  masterType: onAws(TEXT, "t3.small", "Instance type of the masters"),
  mastersRunTasks: onAws(
    TRUE_OR_FALSE,
    false,
    "true makes each master an agent too; agentCount then counts the other agents, and defaults to 0",
  ),
  agentCount: onAws(COUNT, 3, "Number of agents; may change at any time"),
  agentType: onAws(TEXT, "t3.large", "Instance type of the agents"),
  agentCpus: setting(COUNT, 0, "CPUs that each agent offers to tasks; 0 for all CPUs of its type"),
  agentMemoryMiB: setting(
    MEMORY_MIB,
    0,
    "Memory that each agent offers to tasks, in MiB; 0 to derive it from its type",
  ),
  protection: setting(
    PROTECTION,
    "default",
    "Whether tasks accept only declared connections: off, report or enforce; default means enforce",
  ),
  copies: setting(COUNT, 1, "Number of replicas of each service that keeps no data, on different agents"),
  monitoring: setting(
    TRUE_OR_FALSE,
    false,
    "true for a page with the state of the services, served by Prometheus",
  ),
  clusterMetrics: setting(TRUE_OR_FALSE, false, "The same as monitoring"),
  machineImage: onAws(
    TEXT,
    "",
    "Id of an image of your own for new machines, based on machineSystem; none for its newest",
  ),
  machineSystem: onAws(
    MACHINE_SYSTEM,
    DEFAULT_SYSTEM,
    "Operating system of new machines; a live cluster cannot change between Ubuntu and Debian",
  ),
  tls: setting(
    TRUE_OR_FALSE,
    true,
    "TLS between the parts of Mesos, by default only on AWS; a change needs change-passwords",
  ),
  loadBalancer: onAws(TRUE_OR_FALSE, false, "true for an application load balancer in front of the shop"),
  domainName: ofBalancer("Domain name of the shop, like shop.example.com; needs the load balancer"),
  hostedZoneId: ofBalancer("Id of the Route 53 zone that gets a record for domain_name"),
  certificateArn: ofBalancer(
    "ARN of the ACM certificate for domain_name; the shop is then served over HTTPS",
  ),
  accessLogBucket: ofBalancer("S3 bucket for the access logs of the load balancer"),
  flowLogDays: onAws(COUNT, 0, "Days to keep the network's flow logs in CloudWatch; 0 for no flow logs"),
  taskLogDays: onAws(
    COUNT,
    0,
    "Days to keep the output of tasks in CloudWatch; 0 to keep it on the agents only",
  ),
  rebootHours: setting(
    TEXT,
    "",
    "Hours in which machines reboot for updates, like 02:00-05:00 Europe/Berlin, or off",
  ),
  weaveRange: setting(
    TEXT,
    "10.32.0.0/12",
    "Range of the tasks' addresses, which must not overlap the VPC; cannot change on a live cluster",
  ),
  forgetCluster: setting(
    TRUE_OR_FALSE,
    false,
    "true if the machines are gone for good: destroying sock-shop then connects to none",
  ),
  allowSameName: setting(
    TRUE_OR_FALSE,
    false,
    "true to create a cluster although another one of its name runs in the region",
  ),
};

/** Name of a setting: its key in `context` of cdktf.json. */
export type SettingName = keyof typeof SETTINGS;

type ValueOf<Row extends ContextKey<unknown>> = ReturnType<Row["kind"]["read"]>;

/** The settings by name. They shape the configuration itself, so they must be known when it is synthesized. */
export type SettingValues = { readonly [Name in SettingName]: ValueOf<(typeof SETTINGS)[Name]> };

/** The rows of the settings. */
export const SETTING_VARIABLES: { readonly [Name in SettingName]: Setting<SettingValues[Name]> } = SETTINGS;

/** Names of all settings. */
export const SETTING_NAMES = Object.keys(SETTINGS) as SettingName[];

/** The value of a setting that is set nowhere, beside these others. */
export function defaultOf(
  name: SettingName,
  { mastersRunTasks, onOwnHosts }: Partial<SettingValues> & { readonly onOwnHosts?: boolean },
): SettingValues[SettingName] {
  if (name === "tls" && onOwnHosts) return false;
  return name === "agentCount" && mastersRunTasks ? 0 : SETTING_VARIABLES[name].default;
}

/** The values of all settings, with defaults for those that are not given. */
export function settingValues(given: Partial<SettingValues>): SettingValues {
  const values = SETTING_NAMES.map((name) => [name, given[name] ?? defaultOf(name, given)]);
  return Object.fromEntries(values) as SettingValues;
}

/** The other keys that the demo shop reads: objects, and values that are no Terraform variables. */
const OTHERS = {
  agentGroups: {
    kind: GROUPS,
    description: "Agents of other types, and spot instances",
    excludesHosts: true,
  },
  network: { kind: NETWORK, description: "An existing VPC for the cluster", excludesHosts: true },
  bastion: { kind: BASTION, description: "The way into that VPC", excludesHosts: true },
  outbound: { kind: OUTBOUND, description: "Further destinations that tasks may reach", excludesHosts: true },
  hosts: { kind: HOSTS, description: "Hosts of your own that become the cluster" },
  monthlyBudget: {
    hasVariable: true,
    kind: number("a number of US dollars above 0", (value) => value > 0),
    description: "The most that the cluster may cost",
    excludesHosts: true,
  },
  alerts: { kind: ALERTS, description: "Where the monitoring sends its alerts" },
  monitoringPage: {
    kind: MONITORING_PAGE,
    description: "Host name at which the monitoring page is published",
  },
  monitoringGiB: { kind: wholeNumber(1, 16384), description: "Size of the volume of Prometheus" },
  monitoringSecretsVersion: {
    kind: TEXT,
    description: "Change it to restart the monitoring's tasks with the secrets that AWS keeps",
  },
  registryAuthVersion: {
    kind: TEXT,
    description: "Gives agents the logins in the variable registry_auth",
  },
  artifacts: { kind: SOURCES, description: "Sources from which machines download their programs" },
  artifactMirror: { kind: TEXT, description: "Mirror for these downloads" },
  artifactFolder: { kind: TEXT, description: "Folder with Mesos, Weave and Node, from save-artifacts" },
  state: { kind: S3_STATE, description: "Keeps Terraform's states in S3" },
} satisfies Record<string, ContextKey<unknown>>;

/** Name of a key of `context` that the demo shop reads. */
export type ContextName = SettingName | keyof typeof OTHERS;

/** Values of all keys. */
export type ContextValues = SettingValues & {
  readonly [Name in keyof typeof OTHERS]: ValueOf<(typeof OTHERS)[Name]>;
};

/** Every key of `context` in cdktf.json that the demo shop reads. All others belong to cdktf or to the user. */
export const SCHEMA: { readonly [Name in ContextName]: ContextKey<ContextValues[Name]> } = {
  ...SETTINGS,
  ...OTHERS,
};

/** Name of a setting's Terraform variable: `agent_count`. */
export function variableName(key: string): string {
  return key.replace("MiB", "Mib").replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Name of the environment variable a setting is read from: `CDKTF_MESOS_AGENT_COUNT`. */
export function settingEnvName(key: string): string {
  return `CDKTF_MESOS_${variableName(key).toUpperCase()}`;
}

/** The same for any key; `undefined` if only cdktf.json has it. */
export function envName(key: ContextName): string | undefined {
  return SCHEMA[key].hasVariable && settingEnvName(key);
}
