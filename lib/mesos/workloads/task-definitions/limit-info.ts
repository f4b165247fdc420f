/** The parts of a definition that carry `LimitOptions`. `task-limits.sh` on the agents reads the variables. */
import { capabilityName, DEFAULT_CAPABILITIES, UNLIMITED } from "../task-properties/limit-checks";
import type { TaskSettings } from "../task-properties/task-rules";
import { SECCOMP_VARIABLE } from "../../../contracts/container-format";
import type { TaskInfo } from "../../../contracts/definition-format";

/** The limit above the reservation, if there is one. */
export function memoryLimit({
  memoryMiB,
  memoryLimitMiB = memoryMiB,
}: Pick<TaskSettings, "memoryMiB" | "memoryLimitMiB">): TaskInfo["limits"] {
  return memoryLimitMiB > memoryMiB ? { mem: { value: memoryLimitMiB } } : undefined;
}

/** Variables for `ulimits`, `capabilities` and `seccomp`. Neither their order nor their spelling changes the definition. */
export function limitVariables(spec: TaskSettings): Record<string, string> {
  const { ulimits = {}, capabilities, seccomp = !spec.isPlainMesos } = spec;
  const text = (value: number): string => (value === UNLIMITED ? "unlimited" : `${value}`);
  const limits = Object.entries(ulimits).map(
    ([name, { soft, hard = soft }]) => `${name}=${text(soft)}:${text(hard)}`,
  );
  const kept = capabilities?.map(capabilityName) ?? DEFAULT_CAPABILITIES;
  const dropped = DEFAULT_CAPABILITIES.filter((name) => !kept.includes(name));
  return {
    ...(limits.length > 0 && { CDKTF_MESOS_ULIMITS: limits.sort().join(" ") }),
    ...(dropped.length > 0 && { CDKTF_MESOS_DROPPED_CAPABILITIES: dropped.join(" ") }),
    ...(seccomp && { [SECCOMP_VARIABLE]: "true" }),
  };
}
