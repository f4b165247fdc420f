import type { JsonObject } from "../../mesos/http/json";
import { amountsJson } from "../../mesos/http/resources-json";
import { resourcesOf } from "../../mesos/resources";
import type { TaskInfo } from "../../mesos/task-info";

/** A framework in `/state` of an agent, whose task the master has forgotten, while its processes have yet to end. */
export function endingFrameworkJson(id: string, task: TaskInfo): JsonObject {
  const { value } = task.task_id;
  const tasks = [{ id: value, state: "TASK_RUNNING", resources: amountsJson(resourcesOf(task)) }];
  return { id, executors: [{ id: value, tasks, queued_tasks: [], completed_tasks: [] }] };
}
