import type { ContainerSpec } from "../../../contracts/container-spec";
import { containerSpec } from "./container-spec";
import { GROUP_NEEDED, groupResource } from "../placement/groups";
import {
  type CommandInfo,
  LABELS,
  type Ranges,
  type Scalar,
  type TaskInfo,
} from "../../../contracts/definition-format";
import { FORMAT_RESOURCE } from "../../../contracts/format";
import { spreadResource } from "../placement/spread";
import { secretReference } from "../task-properties/stored-secret";
import { publishedTaskPorts } from "../task-properties/published-port";
import type { TaskSettings } from "../task-properties/task-rules";
import { UpdateStrategy } from "../task-properties/update-strategy";
import { nameLabels, networkInfo } from "./name-info";
import { isRouted, routeLabel } from "./route-upload";
import { definitionHash, definitionText } from "./task-definition";
import { concurrentLabel, volumeInfo, volumeResourcesOf } from "./volume-info";

/** Label with the version of the secrets. */
export const SECRETS_LABEL = LABELS.secrets;

/** So little that Mesos' fair sharing ignores it. A resource is the only way in which `mesos-execute` can choose an agent. */
const FORMAT_NEEDED = 0.001;

/** Names of a task's replicas. The launchers append a generation to get the id of each replica in Mesos. */
export function replicaNames({ taskName, replicas }: Pick<TaskSettings, "taskName" | "replicas">): string[] {
  return Array.from({ length: replicas }, (_, index) => `${taskName}-${index + 1}`);
}

/**
 * The TaskInfo of one replica of a task: a container of the Mesos containerizer, with the task's name in DNS. It uses the
 * Weave network, or its agent's network if it has host ports.
 *
 * @param replica name of the replica
 */
export function taskInfo(spec: TaskSettings, replica: string): TaskInfo {
  const info = infoAnywhere(spec);
  const resources = spec.spread ? [...info.resources, spreadNeeded(info)] : info.resources;
  return { ...info, task_id: { value: replica }, resources };
}

/** The resource that keeps the replicas of a definition on different agents. */
export function spreadNeeded(definition: object): Ranges {
  return spreadResource(definitionHash(definitionText(definition)));
}

/** The TaskInfo that all replicas share, still without an id. */
function infoAnywhere(spec: TaskSettings): TaskInfo {
  const own = {
    [LABELS.update]: UpdateStrategy[spec.updateStrategy],
    ...(spec.secretsVersion !== undefined && { [SECRETS_LABEL]: spec.secretsVersion }),
    ...nameLabels(spec),
    ...concurrentLabel(spec.volumes),
    ...(isRouted(spec) && { [LABELS.routes]: routeLabel(spec) }),
  };
  const labels = Object.entries({ ...spec.labels, ...own }).map(([key, value]) => ({ key, value }));
  const { memoryMiB, memoryLimitMiB = memoryMiB } = spec;
  const container = containerSpec(spec);
  const onHost = spec.hostPorts.length > 0;
  const listens = [
    ...[...spec.ports, ...spec.hostPorts].map((number) => ({ number, protocol: "tcp" })),
    ...publishedTaskPorts(spec, "udp").map((number) => ({ number, protocol: "udp" })),
  ];
  return {
    name: spec.taskName,
    task_id: { value: "" },
    agent_id: { value: "" },
    resources: [
      scalar("cpus", spec.cpus),
      scalar("mem", spec.memoryMiB),
      ...ports(spec.hostPorts),
      ...(spec.agentGroup === undefined ? [] : [scalar(groupResource(spec.agentGroup), GROUP_NEEDED)]),
      ...volumeResourcesOf(spec.volumes).map((name) => scalar(name, 1)),
      ...(spec.isPlainMesos ? [] : [scalar(FORMAT_RESOURCE, FORMAT_NEEDED)]),
    ],
    command: commandInfo(spec),
    limits: memoryLimitMiB > memoryMiB ? { mem: { value: memoryLimitMiB } } : undefined,
    container: {
      type: "MESOS",
      hostname: onHost ? undefined : (spec.localHostName ?? spec.taskName),
      mesos: { image: { type: "DOCKER", cached: true, docker: { name: spec.image } } },
      network_infos: onHost ? undefined : [networkInfo(spec)],
      volumes: spec.volumes.length > 0 ? spec.volumes.map(volumeInfo) : undefined,
    },
    container_spec: container,
    health_check: atAnyAddress(container, spec.healthCheck?._info(spec.isPlainMesos)),
    kill_policy: { grace_period: { nanoseconds: spec.killGraceSec * 1e9 } },
    labels: { labels },
    discovery: {
      visibility: "CLUSTER",
      name: spec.taskName,
      ports: { ports: listens },
    },
  };
}

const CHECK_PORT = ["/run/cdktf-mesos-programs/mesos-containerizer", "check-port"] as const;

interface PortCheck {
  readonly tcp?: { readonly port: number };
  readonly http?: { readonly port: number; readonly path: string };
}

/**
 * Uses the agent's `check-port` for a check of TCP or HTTP, because Mesos tries only loopback. Mesos goes by the type, so the other fields
 * can stay for our commands.
 */
function atAnyAddress(
  container: ContainerSpec | undefined,
  check: PortCheck | undefined,
): object | undefined {
  const port = (check?.http ?? check?.tcp)?.port;
  if (port === undefined || container?.identity === undefined) return check;
  const words = [...CHECK_PORT, `${port}`, ...(check?.http ? [check.http.path] : [])];
  return { ...check, type: "COMMAND", command: { shell: false, value: CHECK_PORT[0], arguments: words } };
}

function ports(hostPorts: readonly number[]): Ranges[] {
  const range = hostPorts.map((port) => ({ begin: port, end: port }));
  return range.length > 0 ? [{ name: "ports", type: "RANGES", ranges: { range } }] : [];
}

function scalar(name: string, value: number): Scalar {
  return { name, type: "SCALAR", scalar: { value } };
}

/**
 * The command that starts a container.
 *
 * With a value, Mesos ignores the image's entrypoint and takes the arguments as the whole argument vector, the program
 * included. Without one it appends the arguments to the entrypoint.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/isolators/docker/runtime.cpp
 */
function commandInfo(spec: TaskSettings): CommandInfo {
  const { shellCommand, command, args, environment, secrets } = spec;
  const plain = Object.entries(environment).map(([name, value]) => ({ name, value }));
  // The launchers fill in the values.
  const secret = Object.entries(secrets).map(([name, { _stored }]) => ({
    name,
    type: "SECRET" as const,
    secret: _stored && secretReference(_stored),
  }));
  const variables = [...plain, ...secret];
  const common = { user: "root", environment: { variables } } as const;
  if (shellCommand !== undefined) return { shell: true, value: shellCommand, ...common };
  if (command !== undefined) return { shell: false, value: command[0], arguments: command, ...common };
  return { shell: false, arguments: args, ...common };
}
