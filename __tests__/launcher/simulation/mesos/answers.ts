/** What masters and agents answer. */
import type {
  AgentState,
  FrameworkJson,
  GetTasks,
  MasterState,
  TaskJson,
  TaskV1,
} from "../../../../launcher/model/mesos-json";
import { isLive } from "../../../../launcher/model/mesos-json";
import type { Agent } from "./agent";
import type { Framework, Master } from "./master";
import { amountsOf } from "./resources";
import type { Known } from "./task";

export function masterState(master: Master): MasterState {
  return {
    id: master.id,
    leader: `master@${master.machine.address}:5050`,
    elected_time: master.electedAt,
    slaves: [...master.agents.keys()].map((agent) => ({
      id: agent.id,
      hostname: agent.machine.address,
      pid: `slave(1)@${agent.machine.address}:5051`,
      active: master.isActive(agent),
      deactivated: master.cluster.registry.deactivated.has(agent),
      resources: agent.resources,
      used_resources: amountsOf(master.liveOn(agent)),
    })),
    recovered_slaves: [...master.awaited].map(({ id, machine }) => ({ id, hostname: machine.address })),
    frameworks: [...master.frameworks.values()].map(frameworkJson),
    completed_frameworks: master.completed.map(completedJson),
  };
}

export function masterTasks({ frameworks, completed }: Master): GetTasks {
  const lists: Record<string, TaskV1[]> = {};
  for (const { listed } of [...frameworks.values(), ...completed])
    if (listed !== undefined) (lists[listed.list] ??= []).push(taskV1(listed));
  return lists;
}

export function agentState({ id, executors, completed }: Agent): AgentState {
  const executor = (known: Known) => [{ id: known.task.id.id, [listOf(known)]: [taskJson(known)] }];
  const listOf = ({ state }: Known): string =>
    state === "TASK_STAGING" ? "queued_tasks" : isLive(state) ? "tasks" : "completed_tasks";
  return {
    id,
    frameworks: [...executors.values()].map((one) => ({ id: one.task.framework, executors: executor(one) })),
    completed_frameworks: completed.map((one) => ({
      id: one.task.framework,
      completed_executors: executor(one),
    })),
  };
}

export function agentTasks({ executors, completed }: Agent): GetTasks {
  const lists: Record<string, TaskV1[]> = { completed_tasks: completed.map(taskV1) };
  for (const known of executors.values()) {
    const { state } = known;
    const list =
      state === "TASK_STAGING" ? "queued_tasks" : isLive(state) ? "launched_tasks" : "terminated_tasks";
    (lists[list] ??= []).push(taskV1(known));
  }
  return lists;
}

const completedJsons = new WeakMap<Framework, FrameworkJson>();

function completedJson(framework: Framework): FrameworkJson {
  let json = completedJsons.get(framework);
  if (json === undefined) completedJsons.set(framework, (json = frameworkJson(framework)));
  return json;
}

function frameworkJson({ id, info, stream, listed }: Framework): FrameworkJson {
  const tasks = listed === undefined ? [] : [taskJson(listed)];
  return {
    id,
    name: info.name,
    principal: "launcher",
    connected: stream !== undefined,
    failover_timeout: info.failover_timeout ?? 0,
    labels: info.labels?.labels,
    tasks: listed?.list === "tasks" ? tasks : [],
    unreachable_tasks: listed?.list === "unreachable_tasks" ? tasks : [],
    completed_tasks: listed?.list === "completed_tasks" ? tasks : [],
  };
}

function taskJson({ task, state, statuses }: Known): TaskJson {
  const { name, labels, health_check, container } = task.info;
  const resources = amountsOf([task]);
  return {
    id: task.id.id,
    name,
    slave_id: task.agent.id,
    state,
    resources,
    statuses,
    labels: labels?.labels,
    health_check,
    container,
  };
}

function taskV1({ task, state, statuses }: Known): TaskV1 {
  const { task_id, labels } = task.info;
  return {
    task_id,
    framework_id: { value: task.framework },
    agent_id: { value: task.agent.id },
    state,
    statuses,
    labels,
  };
}
