/** Whether a task is kept from connections that nothing declares. */
export enum Protection {
  /** It accepts every connection, and reaches all but protected tasks. */
  OFF = 0,
  /**
   * As `OFF`, but `status` and `events` show each connection that `ENFORCE` would drop.
   *
   * `status` lists at most 10 for each task, and can miss those of a job that ends within seconds.
   */
  REPORT = 1,
  /**
   * It accepts connections only from tasks that link to it or share one of its `networks`, and from the cluster's machines: their routers,
   * and commands such as `connect`. It reaches only DNS, its links and `networks`, tasks that are not protected, and other networks.
   */
  ENFORCE = 2,
}

/** Ports of the cluster's own machines that a protected task may reach. */
export enum ClusterAccess {
  /** The routes, at the ports 80 and 443 of the agents. The routers see a task as an agent, so their `cidrs` may let it pass. */
  ROUTES = 0,
  /** The metrics of Mesos and Weave, at port 6781 of its own agent. */
  METRICS = 1,
  /**
   * All ports of masters and agents, with Mesos, ZooKeeper and the images at `/assets`. Give this only to a task that you trust with the
   * cluster. If masters are agents too, the ports of the Mesos master, ZooKeeper and the launcher stay closed.
   */
  MACHINES = 2,
}

/** Who may connect to a task, and what it may connect to. A change of these properties or of `links` restarts no task. */
export interface ProtectionOptions {
  /**
   * Whether connections that nothing declares are dropped. Open connections stay open.
   *
   * @default - the cluster's `protection`, which is `ENFORCE` by default
   */
  readonly protection?: Protection;
  /**
   * Names of networks in its `application`, at most 32. Tasks and jobs that share one reach each other on all ports, and so do the replicas
   * of one task. A name has at most 128 letters, digits, dots, hyphens and underscores.
   *
   * @default - none
   */
  readonly networks?: string[];
  /**
   * Ports of the cluster's machines that a protected task may reach, besides DNS.
   *
   * @default - nothing
   */
  readonly clusterAccess?: ClusterAccess[];
}
