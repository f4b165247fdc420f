/** The changes that users make outside a deploy. Those of a service or a job go to all masters. */
import type { HandOver } from "../hand-over-format";
import type { Signature } from "../../../lib/contracts/release-format";
import type { Cause } from "./operations";

/** Each goes to all masters. */
export interface ByHandRequests {
  /**
   * Stops every replica of a service, until `start` or a deploy starts it. A reboot does not. It also ends the run of a job, and
   * suspends the next ones. A stop by hand replaces that of an operation, which has a `cause`.
   */
  stop: { params: { name: string; cause?: Cause }; result: undefined };
  /**
   * Starts a service again, after `stop`, a scale to 0, or after Mesos refused its definition. A job gets the run that is due.
   * Replicas of a stopped service that have failed for good start only with `isRestart`. With `isOfOperation`, it undoes only the stop
   * of an operation.
   */
  start: {
    params: { name: string; isRestart?: boolean; isOfOperation?: boolean };
    result: { staysStopped: true } | undefined;
  };
  /** Ends one replica if this master leads, so that it restarts only once. The launcher starts it again, also if it has completed. */
  "restart-replica": { params: { replica: string }; result: undefined };
  /** Reports what keeps services from having these numbers of replicas. It changes nothing. */
  "check-scale": { params: { numbers: ReplicaNumbers }; result: ScaleCheck };
  /** Sets numbers of replicas, with the latest time from `check-scale`. It also starts a service that was stopped. */
  scale: { params: { numbers: ReplicaNumbers; time: number; by?: Signature }; result: undefined };
  /**
   * Gives a service or a job another version of its image, and leaves all else as declared. A service is updated replica by replica; one
   * that is stopped gets the image all the same. An image from a folder stays until a deploy installs the definition again, and a digest
   * of a tag until the next pull.
   */
  "set-image": {
    params: { name: string; image: string; generation: number; by?: Signature };
    result: undefined;
  };
  /**
   * The records for a new master, after those that this one has got and not used yet. With `isLast`, this one starts no more runs,
   * and waits for those that have begun.
   */
  "hand-over": { params: { isLast?: boolean }; result: HandOver[] };
}

/** These go to any one master. The address is the one that Mesos knows. */
export interface AgentRequests {
  /** Moves the tasks of an agent that is about to be removed, and makes Mesos forget it. */
  "drain-agent": { params: { address: string }; result: undefined };
  /** Moves those tasks that can start a successor first, before the agent reboots. */
  "relieve-agent": { params: { address: string }; result: undefined };
  /** Undoes `relieve-agent`. */
  "reuse-agent": { params: { address: string }; result: undefined };
}

/** By the names of their services. */
export type ReplicaNumbers = Readonly<Record<string, number>>;

/** The answer to `check-scale`. */
export interface ScaleCheck {
  /** For this change, in seconds since 1970. It is later than all changes that the master knows of. */
  readonly time: number;
  readonly services: readonly CheckedService[];
  /** The blockers, each a sentence with its fix. */
  readonly obstacles: readonly string[];
}

/** A service before it is scaled. */
export interface CheckedService {
  readonly name: string;
  /** The current number, and that of the last deploy. */
  readonly replicas: number;
  readonly declared: number;
  readonly scalesByLoad: boolean;
}
