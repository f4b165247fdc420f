/** A task that `Monitoring` watches. */
export interface MonitoredTask {
  /** Name of the task. */
  readonly taskName: string;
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
   * @default - none: only the number of running replicas is watched
   */
  readonly metricsPort?: number;
}
