/** Requests that wait for a service or for the run of a job. */

/** How the start of a service or the run of a job goes. */
export interface WaitRequests {
  /**
   * Waits until every replica runs as this master wants it, or has completed. The time limit begins again with each further replica that
   * does. Ask the leading master: only it sees why a task does not start.
   */
  "await-service": { params: ServiceWait; result: WaitResult; event: WaitEvent };
  /**
   * Asks for a run of a job, and returns its time. Ask one master without a time, and then the others with that time: whichever leads
   * starts the run, once. With `isOnce`, an unfinished or successful run of the installed definition is enough.
   */
  "run-job": {
    params: { readonly name: string; readonly time?: number; readonly isOnce?: boolean };
    result: number;
  };
  /** Waits until that run has succeeded, or has no try left. */
  "await-run": {
    params: { readonly name: string; readonly time: number; readonly person?: string };
    result: RunResult;
    event: RunEvent;
  };
  /** The jobs that fit on no agent beside the services: one job, or all. */
  "job-capacity": { params: { readonly name?: string }; result: Shortage[] };
}

/** A service, and the time that each of its replicas may take. */
export interface ServiceWait {
  readonly name: string;
  readonly limitSec: number;
}

/** How far a replica has come, as a wait sees it. */
export type ReplicaState =
  | "absent"
  /** The update has not reached it yet. */
  | "queued"
  | "staging"
  | "starting"
  | "unhealthy"
  /** It is healthy, and is being compared with the old version. */
  | "canary"
  /** Its old version is still there. */
  | "replacing"
  | "running"
  | "completed"
  /** No leading master answers. */
  | "unknown"
  | "other";

/** Each has a text for people. */
export type WaitEvent = { readonly text: string } & (
  | {
      readonly kind: "replica";
      readonly replica: string;
      readonly state: ReplicaState;
      /** The number of replicas for which it waits. */
      readonly of: number;
    }
  /** All replicas have run for long enough. */
  | { readonly kind: "stable"; readonly awaitsRouters: boolean }
  /** The figures of a canary. Without a phase, it has ended, and the update goes on. */
  | { readonly kind: "canary"; readonly phase?: string }
  | { readonly kind: "routed" }
  | { readonly kind: "uncertified"; readonly host: string; readonly reason: string }
  | { readonly kind: "no-room" }
);

/** How the wait for a service has ended. */
export type WaitResult =
  /** With `left-down`, it stays stopped or failed, as it was before the master was replaced. */
  | { readonly outcome: "running" | "left-down" }
  /** It runs, and is not healthy yet. Only a deploy asks for this. */
  | { readonly outcome: "started"; readonly text: string }
  /** With `unfinished`, the previous version would not help: a replica may be migrating data, a router is late, or another deploy has won. */
  | {
      readonly outcome: "failed" | "unfinished";
      readonly reason: string;
      readonly report?: ReplicaReport;
      /** Whether it cannot start until the user does what the reason says. */
      readonly isRefused?: true;
    };

/** Why a replica does not start, for people. */
export interface ReplicaReport {
  readonly lines: readonly string[];
  /** The same without what repeats the last attempt. */
  readonly brief: readonly string[];
}

/** An event in the run of a job. */
export type RunEvent =
  /** A try has another state of Mesos, like `TASK_RUNNING`. */
  | {
      readonly kind: "try";
      readonly run: string;
      readonly state: string;
      /** How it has ended, like `after 3 s`. */
      readonly ending?: string;
      /** Whether its time limit has ended it. */
      readonly isAtLimit: boolean;
      readonly text: string;
    }
  /** Lines that the job has written, each after a label. */
  | { readonly kind: "output"; readonly text: string };

/** There is a reason only if the run has not begun. */
export type RunResult = { readonly hasSucceeded: boolean; readonly reason?: string };

/** A job that fits on no agent beside the services. */
export interface Shortage {
  readonly text: string;
  /** Whether it is a scheduled backup that nobody has stopped. */
  readonly isBackup: boolean;
}
