/** A limit of Linux for each process of a task. -1 means no limit. */
export interface TaskUlimit {
  /** The limit in force. */
  readonly soft: number;
  /**
   * The value up to which a process may raise it.
   *
   * @default - the same as `soft`
   */
  readonly hard?: number;
}

/** What a task may use and do, beyond its reservation. */
export interface LimitOptions {
  /**
   * Memory to which the task may grow, in MiB, while its agent has some. `memoryMiB` is then only reserved for it.
   *
   * @default - `memoryMiB`
   */
  readonly memoryLimitMiB?: number;
  /**
   * Limits of processes, by their names in Docker, like `nofile` or `memlock`.
   *
   * @default - those of the agent
   */
  readonly ulimits?: Record<string, TaskUlimit>;
  /**
   * The only capabilities of Linux that the task keeps, like `CHOWN`. It cannot get more than the default ones.
   *
   * @default - CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, NET_BIND_SERVICE, SETPCAP and SYS_CHROOT
   */
  readonly capabilities?: string[];
}
