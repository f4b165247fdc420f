/** Makes the spec of a task from its checked properties. */
import type {
  SecretSource,
  ServedPorts,
  TaskSpec,
  TaskVersion,
  VolumeSpec,
  MountTraits,
} from "../../contracts/task-spec";
import type { NameOptions } from "../properties/name-options";
import { publishedTaskPorts } from "../properties/published-port";
import type { TaskAutoscaling } from "../properties/task-autoscaling";
import { routedPorts } from "../properties/task-route";
import type { TaskSettings } from "../properties/task-rules";
import { canaryPolicyOf } from "../properties/task-canary";
import type { TaskSecret } from "../properties/task-secret";
import type { TaskVolume } from "../properties/task-volume";
import { UpdateStrategy } from "../properties/update-strategy";
import { containerSpec, unlessEmpty } from "../properties/container-spec";
import { isRouted, type RoutingContext, routingOf } from "./routing";

/** Key of the traits of a mount. It is a symbol, because they are no public property. */
export const TRAITS = Symbol("traits");

/** A mount as a Compose application declares it. */
export interface VolumeWithTraits extends TaskVolume {
  readonly [TRAITS]?: MountTraits;
}

/** The spec of a service. */
export function renderServiceSpec(task: TaskSettings, context?: RoutingContext): TaskSpec {
  return {
    ...renderCommonSpec(task),
    updateStrategy: task.updateStrategy === UpdateStrategy.STOP_FIRST ? "STOP_FIRST" : "START_FIRST",
    replicas: task.replicas,
    autoscaling: task.autoscaling && loadPolicyOf(task.autoscaling),
    canary: task.canary && canaryPolicyOf(task.canary),
    routing: routingOf(task, context),
  };
}

/** The part that services and jobs have in common. The order of variables, secrets and labels does not change it. */
export function renderCommonSpec(task: TaskSettings): TaskVersion {
  const { memoryMiB, memoryLimitMiB = memoryMiB } = task;
  const secrets = Object.entries(task.secrets).map(([name, secret]) => [name, sourceOf(secret)] as const);
  return {
    name: task.taskName,
    image: task.image,
    shellCommand: task.shellCommand,
    command: task.command,
    args: task.args,
    environment: sorted(Object.entries(task.environment)),
    secrets: sorted(secrets),
    secretsVersion: task.secretsVersion,
    secretsHash: task.secretsHash,
    // cdktf numbers its tokens anew in each synth.
    labels: sorted(Object.entries(task.labels), (key) => key.replace(/TfToken\[[^\]]*\]/g, "")),
    cpus: task.cpus,
    memoryMiB,
    memoryLimitMiB: memoryLimitMiB > memoryMiB ? memoryLimitMiB : undefined,
    agentGroup: task.agentGroup,
    spread: task.spread || undefined,
    volumes: unlessEmpty(task.volumes.map(volumeSpec)),
    uploads: task.uploads,
    ports: unlessEmpty(task.ports),
    hostPorts: unlessEmpty(task.hostPorts),
    served: isRouted(task) ? servedPorts(task) : undefined,
    localHostName: task.localHostName === task.taskName ? undefined : task.localHostName,
    application: task.application,
    aliases: unlessEmpty(aliasesOf(task)),
    healthCheck: task.healthCheck?._spec(),
    killGraceSec: task.killGraceSec,
    restart: task.restart,
    follows: task.follows,
    container: containerSpec(task),
  };
}

/** The aliases of a task as DNS compares them. Their order and case restart nothing. */
export function aliasesOf({ aliases = [] }: NameOptions): string[] {
  return [...new Set(aliases.map((alias) => alias.toLowerCase()))].sort();
}

function sorted<Value>(
  entries: (readonly [string, Value])[],
  rank = (key: string) => key,
): Record<string, Value> | undefined {
  entries.sort(([one], [other]) => Number(rank(one) > rank(other)) - Number(rank(one) < rank(other)));
  return unlessEmpty(Object.fromEntries(entries));
}

function sourceOf({ _stored: stored }: TaskSecret): SecretSource {
  return stored ? { from: stored.service, id: stored.id, field: stored.field } : { from: "upload" };
}

function volumeSpec(mount: VolumeWithTraits): VolumeSpec {
  const { volume, path, subPath, readOnly, allowConcurrentWriters, [TRAITS]: traits } = mount;
  return {
    path,
    resource: volume._place.resource,
    folder: volume._place.folder,
    subPath,
    isReadOnly: readOnly || undefined,
    isConcurrent: (allowConcurrentWriters && !readOnly) || undefined,
    ...traits,
  };
}

function servedPorts(task: TaskSettings): ServedPorts {
  const [tcp, udp] = [publishedTaskPorts(task, "tcp"), publishedTaskPorts(task, "udp")];
  return { drainSec: task.drainSec, http: routedPorts(task.routes), tcp, udp };
}

function loadPolicyOf(autoscaling: TaskAutoscaling): TaskSpec["autoscaling"] {
  return {
    minReplicas: autoscaling.minReplicas ?? 1,
    cpuPercent: autoscaling.targetCpuPercent,
    requestsPerSec: autoscaling.targetRequestsPerSec,
    upSec: autoscaling.scaleUpAfterSec ?? 30,
    downSec: autoscaling.scaleDownAfterSec ?? 300,
  };
}
