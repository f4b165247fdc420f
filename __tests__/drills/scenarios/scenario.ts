/** A healthy cluster with a service, in the lab or in a rehearsal. `M` identifies a machine. */
export interface Testbed<M> {
  /** The first master, whether or not it leads. */
  master(): Promise<M>;
  leader(): Promise<M>;
  /** A master that does not lead. */
  follower(): Promise<M>;
  /** The agent that a fault hits. */
  agent(): Promise<M>;
  powerOff(machine: M): Promise<void>;
  powerOn(machine: M): Promise<void>;
  reboot(machine: M): Promise<void>;
  /** Kills a process of Mesos, and waits until it has restarted. */
  killMesos(machine: M, role: "master" | "agent"): Promise<void>;
  /** Kills the leader's launcher, and waits until it has restarted. */
  killLauncher(): Promise<void>;
  /** Makes a task of the service fail, and waits for its replacement. */
  crashTask(): Promise<void>;
  /** Drains an agent as Terraform does before it removes one, and fails unless it becomes empty. */
  drain(agent: M): Promise<void>;
  /** Updates the service on all masters but one that is off. After `bringBack`, only the new version may be left. */
  updateWithout(master: M, bringBack: () => Promise<void>): Promise<void>;
  /** Waits until one master leads, and exactly the declared tasks serve. */
  untilServing(): Promise<void>;
  /** Fails if a task restarts meanwhile. */
  whileTasksGoOn(act: () => Promise<void>): Promise<void>;
}

/** A fault from which a cluster must recover by itself. Afterwards, the lab and the rehearsal each check that all is healthy. */
export interface Scenario {
  /** Its name for `npm run drills -- --only`. */
  readonly name: string;
  readonly title: string;
  /** The numbers of masters with which it is rehearsed. The lab needs at least the first. */
  readonly masters: readonly [number, ...number[]];
  /** Where a stage plays it: a rehearsal shows the launcher's rules, and only the lab has real units, reboots and ZooKeeper. */
  readonly provenIn: "rehearsal" | "lab";
  /** Whether no task may restart until the cluster has recovered. */
  readonly tasksGoOn?: true;
  readonly play: <M>(cluster: Testbed<M>) => Promise<void>;
}
