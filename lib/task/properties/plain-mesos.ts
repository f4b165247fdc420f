/** The properties of a task that only agents of this library carry out. */
import type { Construct } from "constructs";
import { containerSpec } from "./container-spec";
import { PropertyError, ValidationError } from "../../errors";
import { capabilityName, DEFAULT_CAPABILITIES } from "./limit-checks";
import { Protection } from "./protection-options";
import type { TaskSettings } from "./task-rules";

const LEAVE_OUT = "leave it out";

const hasEntries = (value: object = {}): boolean => Object.keys(value).length > 0;

/** For each such property, whether a task uses it, and what to do instead. Any other that is a field of the container's spec must be left out. */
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
    healthCheck: [
      ({ healthCheck }) => healthCheck?._source(true) !== undefined,
      "use HealthCheck.command, .http or .tcp",
    ],
    mayComplete: [({ mayComplete = false }) => mayComplete, "use a MesosJob"],
    role: [({ role }) => role !== undefined, "put an access key into 'secrets'"],
    memoryLimitMiB: [({ memoryLimitMiB = 0, memoryMiB }) => memoryLimitMiB > memoryMiB, "raise 'memoryMiB'"],
    capabilities: [
      ({ capabilities = DEFAULT_CAPABILITIES }) =>
        DEFAULT_CAPABILITIES.some((name) => !capabilities.map(capabilityName).includes(name)),
    ],
    spread: [
      ({ spread }) => spread,
      "leave it out, or the 'monitoring' and 'copies' of a SockShop, which use it",
    ],
    agentGroup: [({ agentGroup }) => agentGroup !== undefined],
    application: [({ application }) => application !== undefined],
    volumes: [({ volumes }) => hasEntries(volumes)],
    files: [({ files }) => hasEntries(files), "put the files into the image"],
    tmpfs: [({ tmpfs }) => hasEntries(tmpfs)],
    sharedMemoryMiB: [({ sharedMemoryMiB }) => sharedMemoryMiB !== undefined],
    routes: [({ routes }) => hasEntries(routes), "use 'hostPorts'"],
    publishedPorts: [({ publishedPorts }) => hasEntries(publishedPorts), "use 'hostPorts'"],
  };

/** @throws ValidationError if a task has a property that the agents of a plain Mesos would ignore */
export function validatePlainMesosUse(scope: Construct, task: TaskSettings): void {
  for (const [property, [isUsed, fix = LEAVE_OUT]] of Object.entries(USES)) {
    if (isUsed(task)) throw plainMesosRefusal(scope, property, fix);
  }
  const container = containerSpec({ ...task, isPlainMesos: false, seccomp: task.seccomp ?? false });
  const ignored = Object.keys(container ?? {}).find((field) => field in task && !(field in USES));
  if (ignored !== undefined) throw plainMesosRefusal(scope, ignored, LEAVE_OUT);
}

/** The error for a property that needs our agents. */
export function plainMesosRefusal(scope: Construct, property: string, fix: string): ValidationError {
  return new PropertyError(
    scope,
    property,
    `must have agents that cdktf-mesos has set up, got a cluster with 'plainMesos'; ${fix}. ` +
      "If cdktf-mesos has set up the cluster, pass plainMesos: false to MesosCluster.fromAttributes",
  );
}
