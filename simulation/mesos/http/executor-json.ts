import { type ClusterState, isLive, type Task } from "../cluster-state";
import { knownToAgent } from "../update-stream";
import type { JsonObject } from "./json";
import { taskJson } from "./task-json";

/** Frameworks in `/state` of an agent: with the tasks that run on it, and those whose end nobody has acknowledged. */
export function agentFrameworksJson({ frameworks }: ClusterState, agent: string): JsonObject[] {
  return frameworks
    .map(({ id, info, tasks }) => ({ id, info, tasks: tasks.filter((task) => task.agent === agent) }))
    .filter(({ tasks }) => tasks.length > 0)
    .map(({ id, info, tasks }) => ({
      id,
      executors: tasks.map((task) => executorJson(knownToAgent(task), info.role)),
    }));
}

/** The executor of a task, as an agent shows it. */
export function executorJson(task: Task, role: string): JsonObject {
  const list = isQueued(task) ? "queued_tasks" : isLive(task) ? "tasks" : "completed_tasks";
  return {
    id: task.info.task_id.value,
    tasks: [],
    queued_tasks: [],
    completed_tasks: [],
    [list]: [taskJson(task, role)],
  };
}

/** Whether a task waits for its executor, as it does while its image is pulled. */
export function isQueued({ state }: Task): boolean {
  return state === "TASK_STAGING";
}
