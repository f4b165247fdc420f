/** The services and jobs that a simulation deploys. */
import { sharedResource } from "../../../machines/runtime/model/definition";
import { FORMAT_RESOURCE } from "../../../lib/contracts/format";
import type { RestartLimit, TaskSpec, VolumeSpec } from "../../../lib/contracts/task-spec";
import { jobSettings, specOf } from "../support/mesos-state";
import type { Random } from "./world/random";

export const SCHEDULE_SEC = 60;

export interface ServiceSpec {
  readonly name: string;
  readonly replicas: number;
  /** The tag of its image; see `Task.version`. */
  readonly version: string;
  readonly update: "START_FIRST" | "STOP_FIRST";
  readonly isChecked: boolean;
  /** `MIN,CPU,REQUESTS,UP_SEC,DOWN_SEC`, with 0 for no target. `replicas` is the maximum then. */
  readonly autoscaling?: string;
  /** @default 1 */
  readonly cpus?: number;
  readonly isCheckImplied?: true;
  readonly restart?: RestartLimit;
  readonly uploads?: string;
  /** The name of its secret in Secrets Manager. */
  readonly secret?: string;
  readonly isSpread?: boolean;
  readonly mayComplete?: boolean;
  readonly rollsBackOnChangedData?: true;
  /** Whether its agent runs the `HEALTHCHECK` of its image. */
  readonly watchesImage?: boolean;
  readonly volume?: string;
  /** The folders of that volume that it mounts, instead of all of it. */
  readonly subPaths?: readonly string[];
  /** Whether its replicas may write to the volume at once. */
  readonly isConcurrent?: boolean;
}

export interface JobSpec {
  readonly name: string;
  readonly tries: number;
  readonly isScheduled: boolean;
  readonly volume?: string;
}

export interface Workload {
  readonly services: readonly ServiceSpec[];
  readonly jobs: readonly JobSpec[];
}

/** The service that deploys also remove. */
export const REMOVABLE = "cache";

/** The volume that several services and jobs mount. */
export const SHARED = "volume-site";

/** The two names of a service with that volume. A deploy may replace one by the other, and they must never run at once. */
export const RENAMED = ["store", "archive"];

/** Shows the judge that replicas may write at once. */
export const CONCURRENT_LABEL = "concurrent";

const TIME_LIMIT_SEC = 60;

/** The resources of the agents. Three hold all services during an update, and two without one. */
export const AGENTS = [["volume-db"], ["volume-files", SHARED], []].map((volumes) => ({
  cpus: volumes.includes(SHARED) ? 16 : 8,
  mem: 8192,
  spread: "[0-999999]",
  [FORMAT_RESOURCE]: 1,
  ...Object.fromEntries(volumes.flatMap((name) => [name, sharedResource(name)]).map((name) => [name, 1])),
}));

/** Few tasks, so that faults meet them often. */
export function workloadOf(random: Random): Workload {
  const common = () => ({ version: "good-0", isChecked: random.chance(0.7), replicas: random.pick([2, 3]) });
  const services: ServiceSpec[] = [
    { ...common(), name: "web", update: "START_FIRST", isSpread: random.chance(0.5) },
    { ...common(), name: "queue", update: "STOP_FIRST" },
    { ...common(), name: "db", update: "STOP_FIRST", replicas: 1, volume: "volume-db" },
    { ...common(), name: REMOVABLE, update: "START_FIRST", replicas: 1 },
  ];
  const volume = random.chance(0.4) ? "volume-files" : undefined;
  const jobs: JobSpec[] = [
    { name: "migrate", tries: random.pick([1, 2]), isScheduled: false, volume },
    { name: "report", tries: 1, isScheduled: true, volume: random.chance(0.5) ? volume : undefined },
  ];
  return {
    services: random.shuffled(services).slice(0, random.pick([1, 2, 3])),
    jobs: random.shuffled(jobs).slice(0, random.pick([0, 1, 1, 2])),
  };
}

/** Services that stay ended once they exit with 0. */
export function completingWorkloadOf(random: Random): Workload {
  const { services } = workloadOf(random);
  return { services: services.map((spec) => ({ ...spec, mayComplete: true })), jobs: [] };
}

/** One service that may be renamed, and others that share its volume. */
export function sharingWorkloadOf(random: Random): Workload {
  const common = () => ({ version: "good-0", isChecked: random.chance(0.7), volume: SHARED, replicas: 1 });
  const update = random.pick(["START_FIRST", "STOP_FIRST"] as const);
  const others: ServiceSpec[] = [
    { ...common(), name: "uploads", update, replicas: 2, isConcurrent: true },
    { ...common(), name: REMOVABLE, update: "STOP_FIRST" },
  ];
  const jobs: JobSpec[] = [
    { name: "migrate", tries: random.pick([1, 2]), isScheduled: false, volume: SHARED },
    { name: "report", tries: 1, isScheduled: true, volume: SHARED },
  ];
  return {
    services: [
      { ...common(), name: "store", update: "STOP_FIRST" },
      ...random.shuffled(others).slice(0, random.pick([1, 1, 2])),
    ],
    jobs: random.shuffled(jobs).slice(0, random.pick([0, 1, 1, 2])),
  };
}

/** The amendments that let the users of the shared volume run side by side. */
export function amendmentsOf(specs: readonly (ServiceSpec | JobSpec)[]): string {
  const names = specs.filter(({ volume }) => volume === SHARED).map(({ name }) => name);
  const lineOf = ({ name, volume }: ServiceSpec | JobSpec): string => {
    const sharers = volume === SHARED ? { [SHARED]: names.filter((other) => other !== name) } : undefined;
    return `${name} ${JSON.stringify({ sharers })}\n`;
  };
  return names.length === 0 ? "" : specs.map(lineOf).join("");
}

/** The spec that a deploy uploads. */
export function serviceUpload(spec: ServiceSpec): TaskSpec {
  const { name, version, volume, isConcurrent, subPaths = [undefined] } = spec;
  const [minReplicas, cpuPercent, requestsPerSec, upSec = 0, downSec = 0] =
    spec.autoscaling?.split(",").map(Number) ?? [];
  const timing = { intervalSec: 5, timeoutSec: 5, graceSec: 60 };
  const mountOf = (resource: string, subPath?: string): VolumeSpec => ({
    ...volumeAt(resource),
    ...(subPath !== undefined && { path: `/${subPath}`, subPath }),
    ...(isConcurrent && { isConcurrent }),
  });
  return specOf({
    name,
    image: `${name}:${version}`,
    cpus: spec.cpus ?? 1,
    memoryMiB: 256,
    updateStrategy: spec.update,
    spread: spec.isSpread || undefined,
    volumes: volume === undefined ? undefined : subPaths.map((subPath) => mountOf(volume, subPath)),
    labels: isConcurrent ? { [CONCURRENT_LABEL]: SHARED } : undefined,
    healthCheck: spec.isChecked
      ? { kind: "tcp", port: 8000, ...timing, isImplied: spec.isCheckImplied }
      : undefined,
    restart: spec.restart,
    uploads: spec.uploads,
    secrets:
      spec.secret === undefined ? undefined : { PASSWORD: { from: "secretsmanager", id: spec.secret } },
    container: {
      ...(spec.mayComplete && { mayComplete: true }),
      rollsBackOnChangedData: spec.rollsBackOnChangedData,
      ...(spec.watchesImage && { healthCheck: "watch" }),
    },
    replicas: spec.replicas,
    autoscaling:
      minReplicas === undefined
        ? undefined
        : {
            minReplicas,
            cpuPercent: cpuPercent || undefined,
            requestsPerSec: requestsPerSec || undefined,
            upSec,
            downSec,
          },
  });
}

export function jobUpload({ name, tries, isScheduled, volume }: JobSpec): TaskSpec {
  return specOf({
    name,
    image: `${name}:good-0`,
    cpus: 1,
    memoryMiB: 256,
    volumes: volume === undefined ? undefined : [volumeAt(volume)],
    job: jobSettings(`${tries} ${TIME_LIMIT_SEC} 3600 UTC${isScheduled ? " *-*-* *:*:00" : ""}`),
  });
}

function volumeAt(resource: string): VolumeSpec {
  return { path: "/data", resource, folder: `/srv/${resource}` };
}
