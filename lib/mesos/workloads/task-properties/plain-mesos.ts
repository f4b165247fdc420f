/** The properties of a task that only agents of this library carry out. */
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import { capabilityName, DEFAULT_CAPABILITIES } from "./limit-checks";
import { Protection } from "./protection-options";
import type { TaskSettings } from "./task-rules";

const LEAVE_OUT = "leave it out";

const hasEntries = (value: object = {}): boolean => Object.keys(value).length > 0;

/** For each such property, whether a task uses it, and what to do instead. */
const USES: { readonly [Name in keyof TaskSettings]?: readonly [(task: TaskSettings) => boolean, string?] } =
  {
    protection: [({ protection }) => protection !== Protection.OFF, "use Protection.OFF"],
    fixedAddress: [({ fixedAddress }) => fixedAddress],
    // Such agents run every task as root.
    user: [
      ({ user = "root" }) => !/^(?:root|0)(?::(?:root|0))?$/.test(user),
      "change the user in the task's command",
    ],
    workingDirectory: [({ workingDirectory }) => workingDirectory !== undefined, "use cd in 'shellCommand'"],
    stopSignal: [({ stopSignal }) => stopSignal !== undefined],
    healthCheck: [
      ({ healthCheck }) => healthCheck?._source(true) !== undefined,
      "use HealthCheck.command, .http or .tcp",
    ],
    mayComplete: [({ mayComplete = false }) => mayComplete, "use a MesosJob"],
    role: [({ role }) => role !== undefined, "put an access key into 'secrets'"],
    memoryLimitMiB: [({ memoryLimitMiB = 0, memoryMiB }) => memoryLimitMiB > memoryMiB, "raise 'memoryMiB'"],
    ulimits: [({ ulimits }) => hasEntries(ulimits)],
    capabilities: [
      ({ capabilities = DEFAULT_CAPABILITIES }) =>
        DEFAULT_CAPABILITIES.some((name) => !capabilities.map(capabilityName).includes(name)),
    ],
    seccomp: [({ seccomp = false }) => seccomp],
    spread: [
      ({ spread }) => spread,
      "leave it out, or the 'monitoring' and 'copies' of a SockShop, which use it",
    ],
    agentGroup: [({ agentGroup }) => agentGroup !== undefined],
    application: [({ application }) => application !== undefined],
    extraHosts: [({ extraHosts }) => hasEntries(extraHosts)],
    volumes: [({ volumes }) => hasEntries(volumes)],
    files: [({ files }) => hasEntries(files), "put the files into the image"],
    tmpfs: [({ tmpfs }) => hasEntries(tmpfs)],
    sharedMemoryMiB: [({ sharedMemoryMiB }) => sharedMemoryMiB !== undefined],
    readOnlyRoot: [({ readOnlyRoot = false }) => readOnlyRoot],
    routes: [({ routes }) => hasEntries(routes), "use 'hostPorts'"],
    publishedPorts: [({ publishedPorts }) => hasEntries(publishedPorts), "use 'hostPorts'"],
  };

/** @throws ValidationError if a task has a property that the agents of a plain Mesos would ignore */
export function validatePlainMesosUse(scope: Construct, task: TaskSettings): void {
  for (const [property, [isUsed, fix = LEAVE_OUT]] of Object.entries(USES)) {
    if (isUsed(task)) throw plainMesosRefusal(scope, property, fix);
  }
}

/** The error for a property that needs our agents. */
export function plainMesosRefusal(scope: Construct, property: string, fix: string): ValidationError {
  return new ValidationError(
    scope,
    `'${property}' must have agents that cdktf-mesos has set up, got a cluster with 'plainMesos'; ${fix}. ` +
      "If cdktf-mesos has set up the cluster, pass plainMesos: false to MesosCluster.fromAttributes",
  );
}
