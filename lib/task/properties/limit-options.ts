/** A limit of Linux for each process of a task. -1 means no limit. */
export interface TaskUlimit {
  /** The limit in force, at most `hard`. */
  readonly soft: number;
  /**
   * The value up to which a process may raise it.
   *
   * @default - the same as `soft`
   */
  readonly hard?: number;
}

/** Limits on a task's memory, processes, capabilities and system calls. */
export interface LimitOptions {
  /**
   * Memory to which the task may grow, in MiB, from `memoryMiB` to 16,777,216. Java and Node size themselves by it. Only `memoryMiB`
   * is reserved, and counts when tasks are placed.
   *
   * If an agent runs out of memory, the kernel kills a task that uses more than it has reserved, and `status` says so. Which tasks do is
   * checked once a second. All tasks of an agent together get at most what it offers, 256 MiB, and an eighth of its machine.
   *
   * @default - `memoryMiB`
   */
  readonly memoryLimitMiB?: number;
  /**
   * Limits of each process, in the units of `setrlimit`, by their names in Docker: `core`, `cpu`, `data`, `fsize`, `locks`, `memlock`,
   * `msgqueue`, `nice`, `nofile`, `nproc`, `rss`, `rtprio`, `rttime`, `sigpending` and `stack`.
   *
   * They may exceed the agent's own. If its kernel refuses one, the task fails, and its log names the greatest value. For `nofile`, -1
   * means `fs.nr_open`. As in Docker, `nproc` counts all threads of the user's id on the agent, also in other containers, and does not
   * limit root.
   *
   * @default - those of the agent, with 65,536 for `nofile`
   */
  readonly ulimits?: Record<string, TaskUlimit>;
  /**
   * The only capabilities of Linux that the task keeps, like `CHOWN` or `CAP_CHOWN`: some of the default ones, or none.
   *
   * A user other than root has only `NET_BIND_SERVICE` of them. Without that one, no user can listen on ports below 1024.
   *
   * @default - CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, NET_BIND_SERVICE, SETPCAP and SYS_CHROOT
   */
  readonly capabilities?: string[];
  /**
   * Whether a seccomp filter refuses risky system calls, such as those for user namespaces, `io_uring` and `bpf`. Turn it off for a
   * program that needs one of them, such as Chromium with its sandbox.
   *
   * @default - true, except on a cluster with `plainMesos`, which cannot filter
   */
  readonly seccomp?: boolean;
}
