import { withDefaults } from "../../lib/task/properties/resolve-task";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { importedCluster, testStack } from "./stacks";

/** A task `web` of the image `nginx`, with defaults for everything else that is not given. */
export function testTask(given: Partial<TaskSettings> = {}): TaskSettings {
  return withDefaults({ cluster: importedCluster(testStack()), taskName: "web", image: "nginx", ...given });
}
