import type { Construct } from "constructs";
import type { TaskInfo } from "../../../contracts/definition-format";
import { memoryLimit } from "../task-definitions/limit-info";
import { validateMemoryLimit } from "../task-properties/limit-checks";
import { wholeNumber } from "../task-properties/number-checks";

/** restic takes about 80 MiB with a small repository, and more as its index grows. */
const [RESERVED_MIB, LIMIT_MIB] = [128, 512];

/**
 * The reservation and the limit of a backup. The limit goes straight into the definition: in a spec, it would ask for a renewed agent,
 * which only a task with an image needs.
 *
 * @throws ValidationError if the limit is invalid
 */
export function backupMemory(
  scope: Construct,
  given: { readonly memoryMiB?: number; readonly memoryLimitMiB?: number },
): { memoryMiB: number; limits: TaskInfo["limits"] } {
  const { memoryMiB = RESERVED_MIB, memoryLimitMiB = given.memoryMiB ?? LIMIT_MIB } = given;
  if (given.memoryLimitMiB !== undefined) {
    wholeNumber(32, 2 ** 24)(scope, "memoryLimitMiB", memoryLimitMiB);
    validateMemoryLimit(scope, { memoryMiB, memoryLimitMiB });
  }
  return { memoryMiB, limits: memoryLimit({ memoryMiB, memoryLimitMiB }) };
}
