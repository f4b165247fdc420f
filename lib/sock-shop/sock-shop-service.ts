import type { HealthCheck } from "../mesos/workloads/task-properties/health-check";
import type { MesosTaskProps } from "../mesos/workloads/task-properties/mesos-task-props";

/** Properties of a task that the shop chooses, not the service. */
type ChosenByShop = "cluster" | "taskName" | "image" | "replicas" | "spread" | "volumes" | "routes";

/** One service of Sock Shop, as its authors built it: what it declares as a task, its image, and facts about it. */
export interface SockShopService extends Omit<MesosTaskProps, ChosenByShop> {
  readonly name: string;
  /** Full name of the repository on Docker Hub. */
  readonly repository: string;
  readonly tag: string;
  /** SHA-256 of the image's amd64 manifest; `undefined` if we do not know it. */
  readonly digest?: string;
  readonly memoryMiB: number;
  readonly healthCheck: HealthCheck;
  /** Port with the metric `request_duration_seconds`, at `/metrics`. */
  readonly metricsPort?: number;
  /** Whether it has data of its own, which a second replica would not share. */
  readonly keepsData?: true;
  /** Folder in which it keeps data of customers. With a volume, that outlives the task. */
  readonly dataPath?: string;
  /** Whether a replica runs on every agent, so that its `hostPorts` answer at each of them. */
  readonly onEveryAgent?: true;
}
