import { HealthCheck } from "../task-properties/health-check";
import type { MesosTaskProps } from "../task-properties/mesos-task-props";
import type { CompleteTask } from "../task-properties/task-rules";
import { UpdateStrategy } from "../task-properties/update-strategy";

/**
 * Lets the check that follows from `routes` or `publishedPorts` decide only where requests go.
 *
 * @param isOfCompose whether it comes from a Compose file, which may publish a port on which nothing ever listens
 */
export function withHarmlessCheck(
  task: CompleteTask,
  given: MesosTaskProps,
  isOfCompose: boolean,
): CompleteTask {
  const port = given.healthCheck === undefined ? task.healthCheck?._tcpPort() : undefined;
  if (port === undefined) return task;
  const isAlone = task.replicas === 1 && task.updateStrategy === UpdateStrategy.STOP_FIRST;
  if (isOfCompose && isAlone && task.routes.length === 0) return { ...task, healthCheck: undefined };
  return { ...task, healthCheck: HealthCheck._implied(port) };
}
