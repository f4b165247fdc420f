import * as fs from "node:fs";
import {
  BOOLEAN,
  DURATION,
  FlagDefinition,
  FlagTable,
  FlagValues,
  JSON_TEXT,
  LIST,
  PATH,
  TEXT,
} from "../../../../mesos/flag-loader";
import { parseResources } from "../../../../mesos/resources";
import { readAcls } from "../acls";
import { Fatal, programFlags } from "../program";

/** Rules for removing unused images, in the format of `--image_gc_config`. */
export interface ImageGcConfig {
  /** Fraction of the disk to keep free. */
  readonly image_disk_headroom: number;
  readonly image_disk_watch_interval: { readonly nanoseconds: number };
  readonly excluded_images: readonly string[];
}

/** Folder of the programs of Mesos, unless a flag names another one. */
const PROGRAMS = __dirname;

/** Flags of the real mesos-agent, limited to those that are used in practice. */
const AGENT_FLAGS = {
  acls: { read: readAcls },
  advertise_ip: TEXT,
  advertise_port: TEXT,
  agent_subsystems: TEXT,
  attributes: TEXT,
  authenticate_http_executors: BOOLEAN,
  authenticate_http_readonly: BOOLEAN,
  authenticate_http_readwrite: BOOLEAN,
  /** All capabilities that a task may have. */
  bounding_capabilities: JSON_TEXT as FlagDefinition<{ readonly capabilities: readonly string[] }>,
  cgroups_enable_cfs: BOOLEAN,
  cgroups_hierarchy: TEXT,
  cgroups_limit_swap: BOOLEAN,
  cgroups_root: TEXT,
  containerizers: LIST,
  credential: PATH,
  default_container_dns: JSON_TEXT,
  disk_watch_interval: DURATION,
  docker_config: TEXT,
  docker_registry: TEXT,
  docker_store_dir: PATH,
  /** Path of the executors' socket, or `systemd:` and the name of one that systemd passes. */
  domain_socket_location: TEXT,
  enforce_container_disk_quota: BOOLEAN,
  executor_environment_variables: JSON_TEXT as FlagDefinition<Readonly<Record<string, string>>>,
  executor_registration_timeout: DURATION,
  executor_reregistration_timeout: DURATION,
  executor_shutdown_grace_period: DURATION,
  external_log_file: PATH,
  fetcher_cache_dir: PATH,
  fetcher_stall_timeout: DURATION,
  gc_delay: DURATION,
  gc_disk_headroom: TEXT,
  hostname: TEXT,
  hostname_lookup: BOOLEAN,
  http_command_executor: BOOLEAN,
  http_credentials: PATH,
  http_executor_domain_sockets: BOOLEAN,
  image_gc_config: JSON_TEXT as FlagDefinition<ImageGcConfig>,
  image_providers: LIST,
  image_provisioner_backend: TEXT,
  ip: TEXT,
  isolation: { read: (value): readonly string[] => value.trim().split(",") },
  jwt_secret_key: PATH,
  launcher: TEXT,
  launcher_dir: { ...PATH, default: PROGRAMS },
  log_dir: PATH,
  logging_level: TEXT,
  master: { read: (value) => value.trim() },
  modules: JSON_TEXT,
  network_cni_config_dir: PATH,
  network_cni_plugins_dir: PATH,
  network_cni_root_dir_persist: BOOLEAN,
  port: { read: Number },
  quiet: BOOLEAN,
  reconfiguration_policy: TEXT,
  recover: TEXT,
  recovery_timeout: DURATION,
  registration_backoff_factor: DURATION,
  resources: { read: checkResources },
  runtime_dir: PATH,
  sandbox_directory: PATH,
  strict: BOOLEAN,
  switch_user: BOOLEAN,
  systemd_enable_support: BOOLEAN,
  systemd_runtime_directory: PATH,
  version: BOOLEAN,
  work_dir: PATH,
  zk_session_timeout: DURATION,
} satisfies FlagTable;

/** Values of an agent's flags. */
export type AgentFlags = FlagValues<typeof AGENT_FLAGS> & { readonly work_dir: string };

/** Properties of a machine that decide whether an agent starts on it. */
export interface AgentHost {
  /** Whether it uses control groups version 2. */
  readonly isUnified: boolean;
  isDirectory(path: string): boolean;
}

/** Reads the flags, and checks them as the real agent does before it starts. */
export function agentFlags(host: AgentHost): AgentFlags {
  const flags = programFlags("mesos-agent", AGENT_FLAGS, ["work_dir"]) as AgentFlags;
  checkAgentFlags(flags, host);
  return flags;
}

/** The machine this program runs on. */
export const THIS_HOST: AgentHost = {
  isUnified: fs.existsSync("/sys/fs/cgroup/cgroup.controllers"),
  isDirectory: (name) => fs.statSync(name, { throwIfNoEntry: false })?.isDirectory() ?? false,
};

/** Folder in which an agent finds the other programs of Mesos. */
export function launcherDirOf({ launcher_dir: directory = PROGRAMS }: AgentFlags): string {
  return directory;
}

/** The isolators of an agent, including `network/cni`, which it adds if no network isolator is set. */
export function isolatorsOf({ isolation = ["posix/cpu", "posix/mem"] }: AgentFlags): readonly string[] {
  return isolation.some((name) => name.startsWith("network/")) ? isolation : [...isolation, "network/cni"];
}

/**
 * Refuses flags with which the real agent does not start.
 *
 * @throws Fatal with the message of the real agent
 */
export function checkAgentFlags(flags: AgentFlags, host: AgentHost): void {
  const isolators = isolatorsOf(flags);
  if (flags.master === undefined) throw new Fatal("Missing required option `--master`");
  if (new Set(isolators).size < isolators.length)
    throw new Fatal("Duplicate entries found in --isolation flag");
  if (host.isUnified && (flags.systemd_enable_support ?? true)) {
    throw new Fatal("Failed to initialize systemd: Failed to locate systemd cgroups hierarchy");
  }
  checkImages(flags, isolators);
  checkLimits(flags, isolators, host);
  checkNetwork(flags, host);
}

function checkImages(
  { image_providers: providers = [], launcher = "linux" }: AgentFlags,
  isolators: readonly string[],
) {
  if (providers.length === 0) return;
  if (!isolators.includes("filesystem/linux"))
    throw new Fatal("The 'filesystem/linux' isolator must be enabled for container image support");
  if (launcher !== "linux") throw new Fatal("The 'filesystem/linux' isolator requires the 'linux' launcher");
  if (providers.includes("docker") && !isolators.includes("docker/runtime")) {
    throw new Fatal(
      "Docker runtime isolator has to be specified if 'DOCKER' is included in 'image_providers'. " +
        "Please add 'docker/runtime' to '--isolation' flags",
    );
  }
}

/**
 * Checks the cgroups isolators. With the linux launcher and control groups version 1, the real agent always creates one, and
 * crashes if it has no subsystem to manage.
 */
function checkLimits(
  { launcher = "linux" }: AgentFlags,
  isolators: readonly string[],
  { isUnified }: AgentHost,
) {
  if (launcher === "linux" && !isUnified && !isolators.some((name) => name.startsWith("cgroups/"))) {
    throw new Fatal("Check failed: !subsystemSet.empty()");
  }
}

function checkNetwork(flags: AgentFlags, { isDirectory }: AgentHost): void {
  const { network_cni_config_dir: config, network_cni_plugins_dir: plugins } = flags;
  if (config === undefined && plugins === undefined) return;
  if (config === undefined || plugins === undefined) {
    throw new Fatal("Both `--network_cni_plugins_dir` and `--network_cni_config_dir` must be specified");
  }
  for (const directory of [config, ...plugins.split(":")]) {
    if (!isDirectory(directory)) throw new Fatal(`The CNI directory '${directory}' does not exist`);
  }
}

function checkResources(text: string): string {
  parseResources(text);
  return text;
}
