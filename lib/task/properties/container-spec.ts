/** Makes the container's part of a task's spec. */
import { containerNameIn } from "../../contracts/container-format";
import type { ContainerSpec, Identity } from "../../contracts/container-spec";
import { capabilityName, DEFAULT_CAPABILITIES } from "./limit-checks";
import type { TaskSettings } from "./task-rules";

/** The spec of a task on our agents; undefined on a plain Mesos. Neither the order nor the spelling of its limits changes it. */
export function containerSpec(task: TaskSettings): ContainerSpec | undefined {
  if (task.isPlainMesos) return undefined;
  const { container, ulimits = {}, capabilities = DEFAULT_CAPABILITIES, seccomp = true } = task;
  const limits = Object.entries(ulimits)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { soft, hard = soft }]) => [name, { soft, hard }] as const);
  const retained = capabilities.map(capabilityName);
  const spec: ContainerSpec = {
    ...container,
    user: task.user,
    workingDirectory: task.workingDirectory,
    argumentCount: task.args?.length,
    stopSignal: task.stopSignal,
    healthCheck: task.healthCheck?._source() ?? container.healthCheck,
    mayComplete: task.mayComplete || undefined,
    identity: identityOf(task),
    extraHosts: unlessEmpty(task.extraHosts),
    role: task.role?.roleArn,
    ulimits: unlessEmpty(Object.fromEntries(limits)),
    droppedCapabilities: unlessEmpty(DEFAULT_CAPABILITIES.filter((name) => !retained.includes(name))),
    seccomp: seccomp || undefined,
    readOnlyRoot: task.readOnlyRoot || undefined,
    mounts: unlessEmpty(container.mounts),
    archive: task.archive?.hash,
    imageVolumes: unlessEmpty(container.imageVolumes),
    rollsBackOnChangedData: task.rollBackOnChangedData || undefined,
  };
  return Object.fromEntries(Object.entries(spec).filter(([, value]) => value !== undefined));
}

/** Undefined for an empty list or record. */
export function unlessEmpty<Value extends object>(value: Value | undefined): Value | undefined {
  return Object.keys(value ?? {}).length > 0 ? value : undefined;
}

function identityOf(task: TaskSettings): Identity | undefined {
  const { container, hostPorts, aliases = [], localHostName, volumes } = task;
  if (container.init === undefined || hostPorts.length > 0) return undefined;
  const containerName = containerNameIn(aliases);
  return {
    ...(containerName !== undefined && { containerName }),
    // RabbitMQ and others keep their data under the host name, so the first replica of a task with volumes has the task's name.
    ...(localHostName === undefined && { numberedFrom: volumes.length > 0 ? 2 : 1 }),
  };
}
