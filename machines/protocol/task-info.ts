/** Derives Mesos' `TaskInfo` from a spec. */
import {
  ALIAS_NETWORK_NAME,
  type CommandInfo,
  type ContainerInfo,
  GROUP_NEEDED,
  groupResource,
  type Label,
  LABELS,
  type Mount,
  type NetworkInfo,
  type Ranges,
  type Scalar,
  SPREAD_NUMBERS,
  type TaskInfo,
  type Variable,
  WEAVE_NETWORK_NAME,
} from "../../lib/contracts/definition-format";
import { FORMAT_RESOURCE } from "../../lib/contracts/format";
import { ENDLESS_FAILURES, LISTENS_LABEL, RESTART_LABEL } from "./lifecycle-format";
import {
  type CheckSpec,
  type SecretSource,
  type ServedPorts,
  type TaskVersion,
  volumeResourcesOf,
  type VolumeSpec,
} from "../../lib/contracts/task-spec";

/** So little that Mesos' fair sharing ignores it. A resource is the only way in which `mesos-execute` can choose an agent. */
const SLIVER = 0.001;

/** The program on our agents that runs health checks. */
const CHECKER = "/run/cdktf-mesos-programs/mesos-containerizer";

/**
 * The TaskInfo of one task: a container of the Mesos containerizer, with the name of its service in DNS. The values of its secrets are
 * missing.
 *
 * @param hash of the version, so that with `spread` an update can start a new replica beside an old one
 */
export function taskInfo(spec: TaskVersion, id: string, hash: string): TaskInfo {
  const { name, ports = [], hostPorts = [], memoryLimitMiB, job } = spec;
  const listens = [
    ...[...ports, ...hostPorts].map((number) => ({ number, protocol: "tcp" })),
    ...(spec.served?.udp ?? []).map((number) => ({ number, protocol: "udp" })),
  ];
  return {
    name,
    task_id: { value: id },
    agent_id: { value: "" },
    resources: resourcesOf(spec, hash),
    command: commandInfo(spec),
    limits: memoryLimitMiB === undefined ? undefined : { mem: { value: memoryLimitMiB } },
    container: containerInfo(spec),
    container_spec: spec.container,
    health_check: spec.healthCheck && checkInfo(spec.healthCheck, spec),
    kill_policy: { grace_period: { nanoseconds: spec.killGraceSec * 1e9 } },
    labels: { labels: labelsOf(spec) },
    discovery: { visibility: "CLUSTER", name, ports: { ports: listens } },
    // The agent enforces it, also without a master.
    max_completion_time: job && { nanoseconds: job.timeLimitSec * 1e9 },
  };
}

function resourcesOf(spec: TaskVersion, hash: string): TaskInfo["resources"] {
  const { hostPorts, agentGroup, agentResource } = spec;
  return [
    scalar("cpus", spec.cpus),
    scalar("mem", spec.memoryMiB),
    ...(hostPorts === undefined ? [] : [ranges("ports", hostPorts)]),
    ...(agentGroup === undefined ? [] : [scalar(groupResource(agentGroup), GROUP_NEEDED)]),
    ...volumeResourcesOf(spec.volumes).map((name) => scalar(name, 1)),
    ...(spec.container === undefined ? [] : [scalar(FORMAT_RESOURCE, SLIVER)]),
    ...(agentResource === undefined ? [] : [scalar(agentResource, SLIVER)]),
    ...(spec.spread ? [spreadResource(hash)] : []),
  ];
}

/** The number that the replicas of a version need. An agent has each only once, so they run on different ones. */
export function spreadResource(hash: string): Ranges {
  return ranges("spread", [parseInt(hash.slice(0, 12), 16) % SPREAD_NUMBERS]);
}

export function scalar(name: string, value: number): Scalar {
  return { name, type: "SCALAR", scalar: { value } };
}

function ranges(name: string, numbers: readonly number[]): Ranges {
  return { name, type: "RANGES", ranges: { range: numbers.map((one) => ({ begin: one, end: one })) } };
}

/**
 * With a value, Mesos ignores the image's entrypoint and takes the arguments as the whole argument vector, the program included. Without
 * one it appends the arguments to the entrypoint.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/isolators/docker/runtime.cpp
 */
function commandInfo({
  shellCommand,
  command,
  args,
  environment = {},
  secrets = {},
}: TaskVersion): CommandInfo {
  const variables = [
    ...Object.entries(environment).map(([name, value]) => ({ name, value })),
    ...Object.entries(secrets).map(([name, source]) => secretVariable(name, source)),
  ];
  const common = { user: "root", environment: { variables } } as const;
  if (shellCommand !== undefined) return { shell: true, value: shellCommand, ...common };
  if (command !== undefined) return { shell: false, value: command[0], arguments: command, ...common };
  return { shell: false, arguments: args, ...common };
}

function secretVariable(name: string, source: SecretSource): Variable {
  if (source.from === "upload") return { name, type: "SECRET" };
  const reference = { name: `${source.from}:${source.id}`, key: source.field };
  return { name, type: "SECRET", secret: { type: "REFERENCE", reference } };
}

function containerInfo(spec: TaskVersion): ContainerInfo {
  if (spec.image === undefined) return { type: "MESOS" };
  const onHost = spec.hostPorts !== undefined;
  return {
    type: "MESOS",
    hostname: onHost ? undefined : (spec.localHostName ?? spec.name),
    mesos: { image: { type: "DOCKER", cached: true, docker: { name: spec.image } } },
    network_infos: onHost ? undefined : [networkInfo(spec)],
    volumes: spec.volumes?.map(mountInfo),
  };
}

/** Mesos passes the labels to the network's plugin. */
function networkInfo(spec: TaskVersion): NetworkInfo {
  const value = namesText(spec);
  if (value === undefined) return { name: WEAVE_NETWORK_NAME };
  return { name: ALIAS_NETWORK_NAME, labels: { labels: [{ key: LABELS.names, value }] } };
}

function mountInfo(volume: VolumeSpec): Mount {
  const { path, folder, isReadOnly, subPath, fill, except, is_bind, must_exist } = volume;
  const mode = isReadOnly ? "RO" : "RW";
  const mount = { container_path: path, host_path: `${folder}/data`, mode, sub_path: subPath } as const;
  return { ...mount, fill, except, is_bind, must_exist };
}

/** Mesos goes by the type, so a check that our agents run keeps its field `http` or `tcp` for our commands. */
function checkInfo(check: CheckSpec, spec: TaskVersion): TaskInfo["health_check"] {
  const args = checkerArguments(check, spec);
  const command = args && { shell: false, value: CHECKER, arguments: [CHECKER, ...args] };
  const timing = {
    delay_seconds: 0,
    interval_seconds: check.intervalSec,
    timeout_seconds: check.timeoutSec,
    grace_period_seconds: check.graceSec,
    consecutive_failures: check.consecutiveFailures ?? ENDLESS_FAILURES,
  };
  return { ...mesosCheck(check), ...(command && { type: "COMMAND", command }), ...timing };
}

function mesosCheck(check: CheckSpec): object {
  if (check.kind === "http")
    return { type: "HTTP", http: { scheme: "http", port: check.port, path: check.path } };
  if (check.kind === "tcp") return { type: "TCP", tcp: { port: check.port } };
  return check.kind === "shell" ? { type: "COMMAND", command: { shell: true, value: check.command } } : {};
}

/** The arguments for `CHECKER`; undefined if Mesos makes the check by itself. It would try a port only on loopback. */
function checkerArguments(check: CheckSpec, { container }: TaskVersion): string[] | undefined {
  if (check.kind === "image") return ["check-task"];
  if (check.kind === "exec") return ["check-task", ...check.words];
  if (check.kind === "shell") return container && ["check-task", "/bin/sh", "-c", check.command];
  return (
    container?.identity && ["check-port", `${check.port}`, ...(check.kind === "http" ? [check.path] : [])]
  );
}

function labelsOf(spec: TaskVersion): Label[] {
  const { healthCheck: check, job } = spec;
  const own = {
    [LABELS.update]: spec.updateStrategy,
    [LABELS.job]: job && "yes",
    [LABELS.secrets]: spec.secretsVersion,
    [LABELS.names]: namesText(spec),
    [LABELS.routes]: spec.served && servedText(spec.served),
    [RESTART_LABEL]: spec.restart,
    [LISTENS_LABEL]: check?.kind === "tcp" && check.isImplied ? check.port : undefined,
  };
  return [...Object.entries(spec.labels ?? {}), ...Object.entries(own)].flatMap(([key, value]) =>
    value === undefined ? [] : { key, value: `${value}` },
  );
}

function namesText({ application, aliases = [] }: TaskVersion): string | undefined {
  return application && [application, ...aliases].join(" ");
}

/** Like `5 3000,tcp/22`. The masters pass the ports on to the routers as they are. */
function servedText({ drainSec, http, tcp, udp }: ServedPorts): string {
  const published = [...tcp.map((port) => `tcp/${port}`), ...udp.map((port) => `udp/${port}`)];
  return `${drainSec} ${[http.join() || 0, ...published].join()}`;
}
