/** The services and jobs that a simulation deploys. */
import {
  LABELS,
  type Ranges,
  type Scalar,
  type TaskInfo,
  sharedResource,
} from "../../../launcher/model/definition";
import { definitionOf } from "../support/mesos-state";
import type { Random } from "./world/random";

export const SCHEDULE_SEC = 60;

export interface ServiceSpec {
  readonly name: string;
  readonly replicas: number;
  /** The tag of its image; see `Task.version`. */
  readonly version: string;
  readonly update: "START_FIRST" | "STOP_FIRST";
  readonly isChecked: boolean;
  /** The value of the option `--autoscaling`. `replicas` is the maximum then. */
  readonly autoscaling?: string;
  /** @default 1 */
  readonly cpus?: number;
  readonly labels?: Readonly<Record<string, string>>;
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

const TIME_LIMIT_SEC = 60;

/** The resources of the agents. Three hold all services during an update, and two without one. */
export const AGENTS = [["volume-db"], ["volume-files", SHARED], []].map((volumes) => ({
  cpus: volumes.includes(SHARED) ? 16 : 8,
  mem: 8192,
  spread: "[0-999999]",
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

/** What a deploy uploads: a definition for each replica. */
export function serviceUpload(spec: ServiceSpec): string {
  const { name, version, isSpread, isChecked } = spec;
  const number = Number(version.split("-")[1]);
  const spread: Ranges = {
    name: "spread",
    type: "RANGES",
    ranges: { range: [{ begin: number, end: number }] },
  };
  const labels = { [LABELS.update]: spec.update, ...(spec.isConcurrent && { [LABELS.concurrent]: SHARED }) };
  const info = infoOf(name, version, { ...labels, ...spec.labels }, spec.volume, spec.cpus);
  const volumes = info.container.volumes?.flatMap(
    (mount) =>
      spec.subPaths?.map((path) => ({ ...mount, container_path: `/${path}`, sub_path: path })) ?? [mount],
  );
  const lines = Array.from({ length: spec.replicas }, (_, index) => ({
    ...info,
    container: { ...info.container, volumes },
    task_id: { value: `${name}-${index + 1}` },
    container_spec: {
      mayComplete: spec.mayComplete || undefined,
      rollsBackOnChangedData: spec.rollsBackOnChangedData,
      healthCheck: spec.watchesImage ? "watch" : undefined,
    },
    resources: isSpread ? [...info.resources, spread] : info.resources,
    health_check: isChecked ? { type: "TCP", delay_seconds: 0 } : undefined,
  }));
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

export function jobUpload({ name, tries, isScheduled, volume }: JobSpec): string {
  const settings = `${tries} ${TIME_LIMIT_SEC} 3600 UTC${isScheduled ? " *-*-* *:*:00" : ""}`;
  const info = infoOf(name, "good-0", { [LABELS.update]: "START_FIRST", [LABELS.job]: settings }, volume);
  return `${JSON.stringify({ ...info, max_completion_time: { nanoseconds: TIME_LIMIT_SEC * 1e9 } })}\n`;
}

function infoOf(
  name: string,
  version: string,
  labels: Record<string, string>,
  volume?: string,
  cpus = 1,
): TaskInfo {
  const scalar = (resource: string, value: number): Scalar => ({
    name: resource,
    type: "SCALAR",
    scalar: { value },
  });
  return definitionOf(name, undefined, {
    resources: [
      scalar("cpus", cpus),
      scalar("mem", 256),
      ...(volume === undefined ? [] : [scalar(volume, 1)]),
    ],
    container: {
      type: "MESOS",
      mesos: { image: { type: "DOCKER", cached: true, docker: { name: `${name}:${version}` } } },
      volumes:
        volume === undefined
          ? undefined
          : [{ container_path: "/data", host_path: `/srv/${volume}/data`, mode: "RW" }],
    },
    discovery: { visibility: "CLUSTER" },
    labels: { labels: Object.entries(labels).map(([key, value]) => ({ key, value })) },
  });
}
