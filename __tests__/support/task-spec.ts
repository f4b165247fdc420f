import { withDefaults } from "../../lib/mesos/workloads/task-properties/task-spec";
import type { TaskSpec } from "../../lib/mesos/workloads/task-properties/task-rules";
import { importedCluster, testStack } from "./stacks";

/** A task `web` of the image `nginx`, with defaults for everything else that is not given. */
export function testTask(given: Partial<TaskSpec> = {}): TaskSpec {
  return withDefaults({ cluster: importedCluster(testStack()), taskName: "web", image: "nginx", ...given });
}
