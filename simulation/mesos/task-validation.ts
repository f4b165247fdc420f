import { MESSAGES } from "./messages";
import { amount, resourcesOf } from "./resources";
import { memoryLimitOf, type TaskInfo } from "./task-info";

/** Reason why the master refuses a task; undefined if it accepts the task. */
export function validationProblem(task: TaskInfo): string | undefined {
  const { task_id: id, resources = [] } = task;
  if (/[\s/\\]/.test(id.value) || id.value === "." || id.value === "..") return MESSAGES.invalidId(id.value);
  if (Number(task.kill_policy?.grace_period?.nanoseconds) < 0) return MESSAGES.negativeGrace;
  if (memoryLimitOf(task) < amount(resourcesOf(task), "mem")) return MESSAGES.limitBelowRequest;
  return resources.length === 0 ? MESSAGES.noResources : undefined;
}
