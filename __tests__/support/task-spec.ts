import { withDefaults } from "../../lib/mesos/workloads/task-properties/task-spec";
import type { TaskSettings } from "../../lib/mesos/workloads/task-properties/task-rules";
import { importedCluster, testStack } from "./stacks";

/** A task `web` of the image `nginx`, with defaults for everything else that is not given. */
export function testTask(given: Partial<TaskSettings> = {}): TaskSettings {
  return withDefaults({ cluster: importedCluster(testStack()), taskName: "web", image: "nginx", ...given });
}
