import type { LabOptions } from "../../../simulation/lab/run-lab";

/** The number of machines in a cluster. */
export interface ClusterSize {
  readonly masters: number;
  readonly agents: number;
}

/** The options with which a cluster starts: its own, or those of `npm run drills`. */
export interface RunOptions
  extends ClusterSize, Pick<LabOptions, "source" | "print" | "system" | "virtual" | "programs"> {
  /** Names of the drills to play; by default all. */
  readonly only?: readonly string[];
  /** Length of the soak, which then has the shipped periods; by default it takes eleven minutes with shorter ones. */
  readonly hours?: number;
}

/** Provides the machines of a cluster: a rehearsal, or the lab with containers or qemu. */
export interface Machines<Place> {
  /** Whether `--virtual` is refused. */
  readonly onlyContainers?: boolean;
  open(options: RunOptions): Promise<OpenMachines<Place>>;
}

/** A running rehearsal or lab. */
export interface OpenMachines<Place> {
  readonly place: Place;
  /** The factor by which time limits grow, because the machines are slower than the host. */
  readonly slowdown: number;
  /** Starts the machines that a failed drill has left switched off. */
  switchOn(): Promise<void>;
  saveLogs(folder: string): Promise<void>;
  /** Instructions for logging in to a kept cluster. */
  howToReach(): Promise<readonly string[]>;
  /** @throws Error if anything is left behind */
  close(): Promise<void>;
}

/** Something to do on a cluster. It fails by throwing an error. */
export interface Step<Subject> {
  readonly title: string;
  /** @param report adds a figure to the result, such as "0 of 900 requests failed" */
  readonly play: (subject: Subject, report: (figure: string) => void) => Promise<unknown>;
  /**
   * The time after which it counts as hanging.
   *
   * @default 25
   */
  readonly limitMinutes?: number;
}

/** A fault or a check on a cluster, and the result that it must have. */
export interface Drill<Subject> extends Step<Subject> {
  /** Its name for `--only`: lower-case words joined by hyphens. */
  readonly name: string;
  /**
   * With fewer masters, it is skipped.
   *
   * @default 1
   */
  readonly masters?: number;
  /** The same for agents. */
  readonly agents?: number;
  /** Names of earlier drills that it builds on. They are played first, unless they have passed on this cluster. */
  readonly after?: readonly string[];
  /** Whether it changes the cluster for good. To play it again, or a drill before it, another cluster starts. */
  readonly lasting?: boolean;
  /** Whether it needs machines on which nothing is deployed yet. The cluster's `check` does not follow it. */
  readonly beforeDeploy?: boolean;
  /** Drills in different lanes run at the same time, and the cluster's `check` does not follow them. Declare them next to each other. */
  readonly lane?: string;
  /** Whether it proves nothing with the simulated Mesos. It is then skipped, and the stage `real-mesos` plays it. */
  readonly realMesos?: boolean;
  /** Whether only `npm run drills` plays it here, because a stage plays it on another cluster, or a drill with the given name that proves the same. */
  readonly playedElsewhere?: boolean | string;
}

/** A cluster that drills share. `Subject` is the object through which they use it. */
export interface ClusterDefinition<Place, Subject> extends ClusterSize {
  /** Its unique name: that of its folder, if it is the only one there. */
  readonly name: string;
  readonly machines: Machines<Place>;
  /** Whether a stage gives it the real Mesos and Weave, if `LAB_PROGRAMS` names their folder. */
  readonly prefersRealPrograms?: boolean;
  /** Prepares hosts and project. */
  readonly start: (place: Place, options: RunOptions) => Promise<Subject>;
  /** The first test. A drill that runs alone begins with it too. */
  readonly deploy?: Step<Subject>;
  /** Fails unless the cluster is healthy and has all its data. It follows the deploy and each drill. */
  readonly check?: (subject: Subject) => Promise<unknown>;
  /**
   * Runs between a failed drill and the next. If it fails too, another cluster starts.
   *
   * @default - `check`
   */
  readonly recover?: (subject: Subject) => Promise<unknown>;
  /** The last test. */
  readonly destroy?: Step<Subject>;
  /** Ends the subject's clients and servers, also after a failure. */
  readonly stop?: (subject: Subject) => unknown;
  /** Whether `--keep` leaves the deploy to you, or to the first drill. */
  readonly keptEmpty?: boolean;
}

/** The result of a drill, a deploy or a destroy. */
export interface Outcome {
  readonly cluster: string;
  readonly name: string;
  /** Its title, followed by the figures that it has reported. */
  readonly title: string;
  readonly seconds: number;
  /** The message of its error; undefined if it has passed. */
  readonly failure?: string;
}

/** The thing that a drill lacks on a cluster, such as "3 masters"; undefined if it can be played. */
export function unmetNeed(
  { masters = 1, agents = 1, realMesos }: Drill<never>,
  size: ClusterSize,
  hasRealMesos = false,
): string | undefined {
  if (masters > size.masters) return `${masters} masters`;
  if (agents > size.agents) return `${agents} agents`;
  return realMesos && !hasRealMesos ? "'--programs' with the real Mesos" : undefined;
}
