/** A task that `Monitoring` watches. */
export interface MonitoredTask {
  /** Name of the task. */
  readonly taskName: string;
  /**
   * Number of copies that should run.
   *
   * @default - its `replicas`, if it is declared before the monitoring and in the same stack; else 1
   */
  readonly copies?: number;
  /**
   * Port at which each copy serves metrics in the format of Prometheus, at the path `/metrics`.
   *
   * @default - none: only the number of running copies is watched
   */
  readonly metricsPort?: number;
}
