/** Answers of Mesos for tests, in few words. */
import { LABELS, type TaskInfo } from "../../../machines/runtime/model/definition";
import { FAILOVER_SEC, FRAMEWORK_NAME } from "../../../machines/runtime/model/framework-info";
import { parseTaskId } from "../../../machines/runtime/model/ids";
import type {
  AgentJson,
  FrameworkJson,
  MasterState,
  TaskJson,
} from "../../../machines/runtime/model/mesos-json";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { JobSettings, TaskSpec, TaskVersion, VolumeSpec } from "../../../lib/contracts/task-spec";

export const OWN_ADDRESS = "10.0.0.1";

/** The agent `A-1` at 10.0.1.1, and so on. */
export function agentJson(number: number, more: Partial<AgentJson> = {}): AgentJson {
  const hostname = `10.0.1.${number}`;
  const resources = { cpus: 2, mem: 2048, [FORMAT_RESOURCE]: 1 };
  return { id: `A-${number}`, hostname, pid: `slave(1)@${hostname}:5051`, active: true, resources, ...more };
}

export interface TaskOptions extends Partial<Omit<TaskJson, "labels">> {
  /** @default "h1" */
  readonly hash?: string;
  /** @default 1 long ago */
  readonly since?: number;
  /** With this, it has a health check. */
  readonly healthy?: boolean;
  readonly address?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** A task that runs on `A-1`. */
export function taskJson(id: string, options: TaskOptions = {}): TaskJson {
  const { hash = "h1", since = 1, healthy, address = "10.32.0.2", labels, ...more } = options;
  const { state = "TASK_RUNNING" } = more;
  const container = { network_infos: [{ ip_addresses: [{ ip_address: address }] }] };
  return {
    id,
    name: parseTaskId(id)?.service ?? id,
    slave_id: "A-1",
    state,
    resources: { cpus: 0.1, mem: 64 },
    statuses: [{ state, timestamp: since, healthy, container_status: container }],
    labels: Object.entries({ [LABELS.definition]: hash, ...labels }).map(([key, value]) => ({ key, value })),
    health_check: healthy === undefined ? undefined : { type: "TCP" },
    ...more,
  };
}

/** A framework that a launcher holds. */
export function frameworkJson(id: string, task?: TaskJson, more: Partial<FrameworkJson> = {}): FrameworkJson {
  const tasks = task === undefined ? [] : [task];
  return { id, name: FRAMEWORK_NAME, connected: true, failover_timeout: FAILOVER_SEC, tasks, ...more };
}

/** The leader `M` on this host, with one agent. */
export function masterState(frameworks: FrameworkJson[] = [], more: Partial<MasterState> = {}): MasterState {
  const leader = `master@${OWN_ADDRESS}:5050`;
  return { id: "M", leader, elected_time: 1, slaves: [agentJson(1)], frameworks, ...more };
}

/** A definition as it is installed. */
export function definitionOf(
  id: string,
  labels: Readonly<Record<string, string>> = {},
  more: Partial<Omit<TaskInfo, "spec">> & { readonly spec?: Partial<TaskVersion> } = {},
): TaskInfo {
  const all = { [LABELS.update]: "START_FIRST", [LABELS.definition]: "h1", ...labels };
  return {
    name: parseTaskId(id)?.service ?? id,
    task_id: { value: id },
    agent_id: { value: "" },
    resources: [
      { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } },
      { name: "mem", type: "SCALAR", scalar: { value: 64 } },
    ],
    command: { shell: false, user: "root", environment: { variables: [] } },
    container: {
      type: "MESOS",
      mesos: { image: { type: "DOCKER", cached: true, docker: { name: "web:1" } } },
    },
    labels: { labels: Object.entries(all).map(([key, value]) => ({ key, value })) },
    discovery: {},
    ...more,
    spec: specOf({
      name: parseTaskId(id)?.service ?? id,
      ...(more.container && { image: more.container.mesos?.image.docker.name }),
      ...specBehind(all),
      ...more.spec,
    }),
  };
}

/** The spec of the service `web`. */
export function specOf(more: Partial<TaskSpec> = {}): TaskSpec {
  return {
    name: "web",
    image: "web:1",
    cpus: 0.1,
    memoryMiB: 64,
    killGraceSec: 10,
    updateStrategy: "START_FIRST",
    ...more,
  };
}

/** The settings of a job, from the words `TRIES LIMIT_SEC START_SEC ZONE [SCHEDULE]`. */
export function jobSettings(words = "1 100 600 UTC"): JobSettings {
  const [tries, limit, start, timeZone = "UTC", ...schedule] = words.split(" ");
  const numbers = { tries: Number(tries), timeLimitSec: Number(limit), startTimeoutSec: Number(start) };
  return { ...numbers, timeZone, schedule: schedule.join(" ") || undefined };
}

/** The content of `JOB.job`. */
export function jobRecord(hash = "h1", declaredAt = 0, settings?: string): string {
  return `${JSON.stringify({ hash, declaredAt, ...jobSettings(settings) })}\n`;
}

/** The mount of the volume with this resource. */
export function volumeOf(resource: string, more: Partial<VolumeSpec> = {}): VolumeSpec {
  return { path: "/data", resource, folder: `/volumes/${resource.replace(/^volume-|@.*/g, "")}`, ...more };
}

/** The part of a spec with which several replicas may write to these volumes. */
export function sharing(...resources: string[]): Partial<TaskVersion> {
  return { volumes: resources.map((resource) => volumeOf(resource, { isConcurrent: true })) };
}

/** Tests give the same labels to a definition and to its task in Mesos. */
function specBehind(labels: Readonly<Record<string, string | undefined>>): Partial<TaskVersion> {
  const [application, ...aliases] = labels[LABELS.names]?.split(" ") ?? [];
  const [drainSec, ports] = labels[LABELS.routes]?.split(" ") ?? [];
  const http = ports?.split(",").map(Number).filter(Boolean);
  return {
    updateStrategy: labels[LABELS.update] as TaskVersion["updateStrategy"],
    ...(application && { application, aliases }),
    ...(http && { served: { drainSec: Number(drainSec), http, tcp: [], udp: [] } }),
    ...(labels[LABELS.job] !== undefined && { job: jobSettings() }),
  };
}
