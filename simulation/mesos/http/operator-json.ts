import {
  Agent,
  ClusterState,
  Framework,
  isActive,
  isDeactivated,
  isLive,
  offeredOf,
  sum,
  Task,
  usedOf,
} from "../cluster-state";
import { memoized } from "../../../lib/contracts/memoized";
import type { JsonObject } from "./json";
import { AGENT_PORT, EXECUTE_NAME, MESOS_RELEASE } from "./mesos-release";
import { resourceListJson } from "./resources-json";
import { drainInfo } from "./state-json";
import { taskV1Json } from "./task-json";

/** Answers to the read-only calls of API version 1, by the type of the call. */
export const OPERATOR_RESPONSES: Readonly<Record<string, (state: ClusterState) => JsonObject>> = {
  GET_HEALTH: () => ({ type: "GET_HEALTH", get_health: { healthy: true } }),
  GET_TASKS: (state) => ({ type: "GET_TASKS", get_tasks: tasks(state) }),
  GET_AGENTS: (state) => ({
    type: "GET_AGENTS",
    get_agents: {
      agents: state.agents.map((item) => agent(state, item)),
      recovered_agents: state.recovered.map((item) => agentInfo(item.agent)),
    },
  }),
  GET_FRAMEWORKS: (state) => ({
    type: "GET_FRAMEWORKS",
    get_frameworks: {
      frameworks: state.frameworks.map((item) => framework(state, item)),
      completed_frameworks: state.removed.map((item) => framework(state, item)),
    },
  }),
};

function tasks({ frameworks, removed }: ClusterState): JsonObject {
  const all = [...frameworks, ...removed].map(taskLists);
  return {
    tasks: all.flatMap((lists) => lists.tasks),
    unreachable_tasks: all.flatMap((lists) => lists.unreachable),
    completed_tasks: all.flatMap((lists) => lists.completed),
  };
}

const taskLists = memoized((item: Framework) => {
  const json = (list: readonly Task[]) => list.map((task) => taskV1Json(task, item.info.role));
  return { tasks: json(item.tasks), unreachable: json(item.unreachable), completed: json(item.completed) };
});

function agentInfo({ id, address, total }: Agent): JsonObject {
  const resources = resourceListJson(total, { role: "*" });
  return { hostname: address, port: AGENT_PORT, resources, id: { value: id } };
}

function agent(state: ClusterState, item: Agent): JsonObject {
  const taken = { allocation_info: { role: "*" }, role: "*" };
  return {
    agent_info: agentInfo(item),
    active: isActive(item),
    deactivated: isDeactivated(item),
    drain_info: drainInfo(item),
    version: MESOS_RELEASE.version,
    pid: `slave(1)@${item.address}:${AGENT_PORT}`,
    registered_time: moment(item.registeredAt),
    reregistered_time: moment(item.reregisteredAt),
    total_resources: resourceListJson(item.total, { role: "*" }),
    allocated_resources: resourceListJson(usedOf(state, item.id), taken),
    offered_resources: resourceListJson(offeredOf(state, item.id), taken),
    capabilities: MESOS_RELEASE.agentCapabilities.map((type) => ({ type })),
  };
}

function framework({ offers }: ClusterState, item: Framework): JsonObject {
  const { id, info } = item;
  const taken = { allocation_info: { role: info.role }, role: info.role };
  const capabilities = [
    ...MESOS_RELEASE.executeCapabilities,
    ...(info.partitionAware ? ["PARTITION_AWARE"] : []),
  ];
  return {
    framework_info: {
      user: info.user,
      name: info.name ?? EXECUTE_NAME,
      id: { value: id },
      failover_timeout: info.failoverSec ?? 0,
      checkpoint: info.checkpoint,
      role: info.role,
      principal: info.principal,
      labels: info.labels && { labels: info.labels.map((label) => ({ ...label })) },
      capabilities: capabilities.map((type) => ({ type })),
    },
    active: item.active,
    connected: item.process !== undefined,
    recovered: item.recovered,
    registered_time: moment(item.registeredAt),
    reregistered_time: moment(item.reregisteredAt ?? item.registeredAt),
    unregistered_time: moment(item.unregisteredAt),
    allocated_resources: resourceListJson(sum(item.tasks.filter(isLive)), taken),
    offered_resources: resourceListJson(sum(offers.filter((offer) => offer.framework === id)), taken),
    offer_constraints: {},
  };
}

/** A time in nanoseconds; undefined if it has not come yet. */
function moment(seconds: number | undefined): JsonObject | undefined {
  return seconds ? { nanoseconds: Math.round(seconds * 1e9) } : undefined;
}
