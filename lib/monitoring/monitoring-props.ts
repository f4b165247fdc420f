import type { ITerraformDependable } from "cdktf";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import type { IMesosTask } from "../task/i-mesos-task";
import type { TaskRoute } from "../task/properties/task-route";
import type { IVolume } from "../task/volumes/volume";
import type { AlertOptions } from "./alert-options";

/** Options for monitoring, of your own tasks or of Sock Shop. */
export interface MonitoringOptions {
  /**
   * Where alerts are sent. This adds two replicas of Alertmanager and two more of Prometheus, so that messages survive the loss of any agent.
   * A cluster with one agent gets only one Alertmanager.
   *
   * @default - alerts are only shown on the page
   */
  readonly alerts?: AlertOptions;
  /**
   * Route at which the page is published, to which messages then link. It needs `host` and `password`, and may have `user`, `cidrs` and
   * `certificate`. The cluster needs a `router`.
   *
   * @default - the page is closed to other networks: `npx cdktf-mesos open --monitoring` opens it
   */
  readonly route?: TaskRoute;
  /**
   * Version of the secrets in `alerts` and `route`, any text. Change it when one that AWS keeps changes.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /**
   * Volume for the data of Prometheus.
   *
   * @default - a new one on the first agent: a disk on AWS, else a folder. If you remove the monitoring, its data is kept, and the next
   * one goes on with it. An imported cluster needs this property, or `keepHistory: false`
   */
  readonly volume?: IVolume;
  /**
   * Whether the data of Prometheus outlives its task. With `false`, it gets no volume, and each restart deletes the history.
   *
   * @default true
   */
  readonly keepHistory?: boolean;
  /**
   * History without which Prometheus may start, as a refused deploy names it. Remove the entries after the deploy.
   *
   * @default - a deploy stops if Prometheus would no longer find its history
   */
  readonly abandonedData?: string[];
  /**
   * Size of that volume in GiB, from 1 to 16384. Prometheus keeps 31 days, or as many as fit into three quarters of it.
   *
   * @default 10
   */
  readonly historyGiB?: number;
  /**
   * Memory reserved for each Prometheus, in MiB, at least 128. With less than 512, it may still grow to that while its agent has memory
   * free. A change restarts it.
   *
   * @default 512
   */
  readonly memoryMiB?: number;
}

/** Properties for `Monitoring`. */
export interface MonitoringProps extends MonitoringOptions {
  /** The cluster with the tasks, which also runs Prometheus. */
  readonly cluster: IMesosCluster;
  /**
   * Resources, data sources and modules that a deploy completes before it starts or updates its tasks. A change restarts none of them.
   *
   * @default - none
   */
  readonly dependsOn?: ITerraformDependable[];
  /**
   * The tasks to watch. In TypeScript, an entry may also be a `MesosTask`.
   *
   * @default - all tasks that this stack declares on the cluster, without metrics of their own
   */
  readonly tasks?: MonitoredTask[];
  /**
   * Charts at the top of the page.
   *
   * @default - none
   */
  readonly charts?: MonitoringChart[];
  /**
   * Registry for the images, with a path if they are below one: `registry.example:5000/mirror`. The repositories must have
   * their full names there: `prom/prometheus-linux-amd64`, `prom/node-exporter-linux-amd64`, `prom/alertmanager-linux-amd64`.
   *
   * @default - Docker Hub
   */
  readonly registry?: string;
  /**
   * Seconds that each of its own tasks may take to start, including the pull of the image.
   *
   * @default 600
   */
  readonly startTimeoutSec?: number;
}

/** A task that `Monitoring` watches. */
export interface MonitoredTask {
  /** The task, or its name. */
  readonly taskName: string | IMesosTask;
  /**
   * Number of replicas that should run.
   *
   * @default - its `replicas`, if it is in the same stack; else 1
   */
  readonly copies?: number;
  /**
   * Whether the task has a fixed address. Its replicas then have another name in DNS.
   *
   * @default - its `fixedAddress`, if it is in the same program; else the default of the monitoring's cluster
   */
  readonly fixedAddress?: boolean;
  /**
   * Port at which each replica serves metrics in the format of Prometheus, at the path `/metrics`.
   *
   * Prometheus needs no link to it. A task can count its own requests in a histogram `request_duration_seconds`, with the labels `route`
   * and `status_code`.
   *
   * @default - none: only the number of running replicas is watched
   */
  readonly metricsPort?: number;
}

/** One with the name of its task. */
export type NamedTask = Omit<MonitoredTask, "taskName"> & { readonly taskName: string };

/** A chart at the top of the monitoring page. */
export interface MonitoringChart {
  /** Title, with the unit: `Orders per minute`. */
  readonly title: string;
  /** Query in the language of Prometheus, PromQL. The chart has a line for each of its results. */
  readonly query: string;
}
