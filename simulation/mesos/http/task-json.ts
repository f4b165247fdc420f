import type { Message } from "../cluster-event";
import type { Status, Task } from "../cluster-state";
import { type HealthCheck, memoryLimitOf, type TaskInfo } from "../task-info";
import { uuidOf } from "../task-status";
import type { Json, JsonObject } from "./json";
import { amountsJson, resourceListJson } from "./resources-json";

type UpdateMessage = Omit<Extract<Message, { kind: "update" }>, "kind">;

/** A task as `/state` shows it, without messages and reasons. `role` is its framework's. */
export function taskJson(task: Task, role: string): JsonObject {
  const { info } = task;
  return {
    id: info.task_id.value,
    name: info.name,
    framework_id: task.framework,
    executor_id: "",
    slave_id: task.agent,
    state: task.state,
    resources: amountsJson(task.resources),
    limits: info.limits && { mem: memoryLimitOf(info) },
    role,
    statuses: task.statuses.map((status) => ({
      state: status.state,
      timestamp: status.at,
      container_status: containerStatus(task.container, status),
      healthy: status.healthy,
    })),
    user: info.command?.user,
    labels: info.labels?.labels?.map((label) => ({ ...label })),
    ...declared(info),
  };
}

/** A task as API version 1 shows it. */
export function taskV1Json(task: Task, role: string): JsonObject {
  const { info, reported } = task;
  const nanoseconds = info.kill_policy?.grace_period?.nanoseconds;
  return {
    name: info.name,
    task_id: info.task_id,
    framework_id: { value: task.framework },
    agent_id: { value: task.agent },
    state: task.state,
    resources: resourceListJson(task.resources, { allocation_info: { role } }),
    limits: info.limits && { mem: { value: memoryLimitOf(info) } },
    statuses: task.statuses.map((status) => storedStatusV1(task, status)),
    status_update_state: reported?.state,
    status_update_uuid: reported && uuidOf(task, reported),
    user: info.command?.user,
    labels: info.labels as Json | undefined,
    kill_policy:
      nanoseconds === undefined ? undefined : { grace_period: { nanoseconds: Number(nanoseconds) } },
    ...declared(info),
  };
}

/** Fields that both APIs show as declared, with Mesos' defaults for missing ones. */
function declared({ discovery, container, health_check: check }: TaskInfo): JsonObject {
  const image = container?.mesos?.image;
  const mesos = image && { ...container.mesos, image: { cached: true, ...image } };
  return {
    discovery: discovery as Json | undefined,
    container: container && ({ ...container, ...(mesos && { mesos }) } as Json),
    health_check: check && healthCheck(check),
  };
}

function healthCheck(check: HealthCheck): JsonObject {
  return {
    delay_seconds: 15,
    interval_seconds: 10,
    timeout_seconds: 20,
    consecutive_failures: 3,
    grace_period_seconds: 10,
    ...check,
    http: check.http && { protocol: "IPv4", ...check.http },
    tcp: check.tcp && { protocol: "IPv4", ...check.tcp },
    command: check.command as Json | undefined,
  };
}

/** A status as API version 1 shows it, in a task and in an update. */
export function statusV1({ task, agent, container: containerId, update, uuid }: UpdateMessage): JsonObject {
  const { memoryLimitMiB: limit } = update;
  const container = containerStatus(containerId, update);
  return {
    task_id: { value: task },
    state: update.state,
    message: update.message,
    source: update.source,
    reason: update.reason,
    agent_id: agent === undefined ? undefined : { value: agent },
    executor_id: update.source === "SOURCE_MASTER" ? undefined : { value: task },
    timestamp: update.at,
    uuid,
    healthy: update.healthy,
    limitation: limit === undefined ? undefined : memoryLimitation(limit),
    container_status: container && { ...container, executor_pid: update.container?.pid },
  };
}

function storedStatusV1(task: Task, update: Status): JsonObject {
  const uuid = update.source === "SOURCE_MASTER" ? undefined : uuidOf(task, update);
  return statusV1({
    task: task.info.task_id.value,
    agent: task.agent,
    container: task.container,
    update,
    uuid,
  });
}

function memoryLimitation(value: number): JsonObject {
  return { resources: [{ name: "mem", type: "SCALAR", scalar: { value } }] };
}

function containerStatus(id: string | undefined, { container }: Status): JsonObject | undefined {
  if (container === undefined) return undefined;
  const { address, network: name } = container;
  return {
    container_id: { value: id },
    network_infos: [{ ip_addresses: [{ protocol: "IPv4", ip_address: address }], name }],
  };
}
