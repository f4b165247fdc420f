/**
 * The parts of Mesos' responses that the launcher reads.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/master/readonly_handler.cpp
 * @see https://github.com/apache/mesos/blob/1.11.0/include/mesos/v1/mesos.proto
 */
import type { ContainerInfo, Label } from "./definition";

/** Resources by their names: a number, or ranges such as `[80-80, 31000-32000]`. */
export type Amounts = Readonly<Record<string, number | string | undefined>>;

interface Value {
  readonly value: string;
}

/** `/state` of the leading master. */
export interface MasterState {
  readonly id: string;
  /** Such as `master@10.0.0.4:5050`. */
  readonly leader: string;
  readonly elected_time?: number;
  readonly slaves?: readonly AgentJson[];
  /** Agents that have not registered with this leader yet. */
  readonly recovered_slaves?: readonly { readonly id: string; readonly hostname: string }[];
  readonly frameworks?: readonly FrameworkJson[];
  readonly completed_frameworks?: readonly FrameworkJson[];
}

export interface AgentJson {
  readonly id: string;
  readonly hostname: string;
  /** Such as `slave(1)@10.0.0.7:5051`. */
  readonly pid: string;
  readonly active: boolean;
  readonly deactivated?: boolean;
  readonly drain_info?: { readonly state: "DRAINING" | "DRAINED" };
  readonly resources?: Amounts;
  readonly used_resources?: Amounts;
}

export interface FrameworkJson {
  readonly id: string;
  readonly name: string;
  readonly connected: boolean;
  /** Missing if it uses the HTTP API. */
  readonly pid?: string;
  readonly hostname?: string;
  readonly principal?: string;
  readonly failover_timeout?: number;
  readonly labels?: readonly Partial<Label>[];
  readonly tasks?: readonly TaskJson[];
  readonly unreachable_tasks?: readonly TaskJson[];
  readonly completed_tasks?: readonly TaskJson[];
}

export interface TaskJson {
  readonly id: string;
  readonly name: string;
  readonly slave_id: string;
  readonly state: string;
  readonly resources?: Amounts;
  /** Only if it may grow beyond its resources. */
  readonly limits?: Amounts;
  readonly statuses?: readonly StatusJson[];
  readonly labels?: readonly Partial<Label>[];
  readonly health_check?: object;
  readonly discovery?: {
    readonly name?: string;
    readonly ports?: { readonly ports?: readonly DiscoveryPort[] };
  };
  readonly container?: Partial<ContainerInfo>;
}

export interface DiscoveryPort {
  readonly number: number;
  readonly protocol?: string;
  readonly name?: string;
}

export interface StatusJson {
  readonly state: string;
  readonly timestamp?: number;
  readonly healthy?: boolean;
  readonly container_status?: {
    readonly container_id?: Value;
    readonly network_infos?: readonly {
      readonly ip_addresses?: readonly { readonly ip_address?: string }[];
    }[];
  };
}

export interface AgentState {
  readonly id: string;
  readonly frameworks?: readonly AgentFramework[];
  readonly completed_frameworks?: readonly AgentFramework[];
}

export interface AgentFramework {
  readonly id: string;
  readonly executors?: readonly Executor[];
  readonly completed_executors?: readonly Executor[];
}

export interface Executor {
  readonly id: string;
  readonly tasks?: readonly TaskJson[];
  readonly queued_tasks?: readonly TaskJson[];
  readonly completed_tasks?: readonly TaskJson[];
}

/** `get_tasks` in the answer to `GET_TASKS`: lists such as `tasks`, `completed_tasks` and an agent's `terminated_tasks`. */
export type GetTasks = Readonly<Record<string, readonly TaskV1[] | undefined>>;

export interface TaskV1 {
  readonly task_id: Value;
  readonly framework_id: Value;
  readonly agent_id: Value;
  readonly state: string;
  /** Only if it may grow beyond its resources. */
  readonly limits?: object;
  readonly statuses?: readonly StatusV1[];
  readonly labels?: { readonly labels?: readonly Partial<Label>[] };
}

export interface StatusV1 extends StatusJson {
  readonly task_id: Value;
  readonly agent_id?: Value;
  readonly source?: string;
  readonly reason?: string;
  readonly message?: string;
  /** An update with this must be acknowledged. */
  readonly uuid?: string;
  readonly limitation?: {
    readonly resources?: readonly { readonly name: string; readonly scalar?: { readonly value: number } }[];
  };
}

/** An event of the scheduler API, such as `SUBSCRIBED`, `UPDATE`, `HEARTBEAT` or `ERROR`. */
export interface SchedulerEvent {
  readonly type: string;
  readonly update?: { readonly status: StatusV1 };
  readonly error?: { readonly message: string };
}

const LIVE = new Set(
  ["STAGING", "STARTING", "RUNNING", "KILLING", "UNREACHABLE", "UNKNOWN"].map((state) => `TASK_${state}`),
);

/** Whether a task in this state runs, or may run. */
export function isLive(state: string): boolean {
  return LIVE.has(state);
}

/** The endpoint in a process id such as `master@10.0.0.4:5050`. */
export function endpointOf(pid: string): string {
  return pid.slice(pid.indexOf("@") + 1);
}

export function hostOf(endpoint: string): string {
  return endpoint.replace(/:\d+$/, "");
}

/** An item of an agent's `/monitor/statistics`. */
export interface ExecutorUsage {
  readonly framework_id: string;
  readonly executor_id: string;
  readonly statistics?: Statistics;
}

export type Statistics = Readonly<Record<string, number | undefined>>;

/** By the ids of the framework and the executor, with a space between. */
export function statisticsByExecutor(
  usages: readonly ExecutorUsage[] = [],
): Map<string, Statistics | undefined> {
  return new Map(usages.map((one) => [`${one.framework_id} ${one.executor_id}`, one.statistics]));
}

/** Without the cache, which Linux can drop. */
export function memoryBytesOf(used: Statistics): number | undefined {
  return used.mem_rss_bytes ?? used.mem_anon_bytes ?? used.mem_total_bytes;
}
