import { SIZE } from "../large-cluster";

/** The size of the cluster in each kind of trial. */
export const CLUSTERS = {
  small: { tasks: 15, agents: 3 },
  agent: { tasks: SIZE, agents: 50 },
  leader: { tasks: SIZE, agents: SIZE },
};

/** One cluster. */
export interface Trial {
  readonly kind: keyof Figures;
  readonly tasks: number;
  readonly agents: number;
  /** An empty control group of version 2, for the units of the agent. */
  readonly group: string;
}

/** A number for each unit of an agent, with all its processes and their children. */
export type ByUnit = Readonly<Record<string, number>>;

export interface Memory {
  readonly rssMiB: ByUnit;
  readonly pssMiB: ByUnit;
}

/** One kind of request to the Mesos master. */
export interface Requests {
  readonly path: string;
  readonly isOfAgents: boolean;
  /** Whether it comes on a connection that is already open. */
  readonly isReusing: boolean;
  /** The size of an answer. */
  readonly bytes: number;
  readonly perSec: number;
}

/** The results, by the kind of trial. Shares are of one processor. */
export interface Figures {
  readonly agent: {
    readonly restShare: ByUnit;
    /** Processor time beyond that at rest: for a changed route, for an update of a task, and for one request for the metrics. */
    readonly routeSec: ByUnit;
    readonly updateSec: ByUnit;
    readonly metricsSec: ByUnit;
    readonly waitSec: number;
    /** Before and after the first request for the metrics, which starts a process. */
    readonly memory: Memory;
    readonly monitoredMemory: Memory;
  };
  readonly small: { readonly waitSec: number; readonly memory: Memory; readonly monitoredMemory: Memory };
  readonly leader: {
    readonly launcherShare: number;
    readonly launcherMiB: number;
    readonly requests: readonly Requests[];
  };
}

/** Seconds of the Mesos master's processor time. */
export interface Prices {
  /** To build `/state` of the large cluster, without sending it. */
  readonly buildSec: number;
  /** To send one answer, for each kind of request. */
  readonly sendSec: readonly number[];
}
