/** The records that only masters store, as `replace` and `renew` pass them to a new master. They have no secrets in clear text. */
import type { Manifest } from "../../lib/contracts/manifest-format";
import type { History } from "../../lib/contracts/release-format";
import type { Owner } from "../../lib/contracts/owner";
import type { Cause } from "./requests/operations";
import type { Scale } from "../../lib/contracts/scale-format";
import type { TrafficRule } from "../../lib/contracts/traffic-rules";

/** On a master, it has a file with a `HandOver` for each service and job, until a deploy installs that. */
export const HAND_OVER_FOLDER = "/var/lib/cdktf-mesos/hand-over";

/** The records of one service or job. Apart from the pin and the runs, they apply only while its definition stays the same. */
export interface HandOver {
  readonly name: string;
  /** The hash of the job, or of the service's first replica. */
  readonly hash: string;
  /** The digest of its tag, as from `pinToken`. */
  readonly pin?: string;
  /** Only present if it is stopped: since when, in seconds since 1970. Stored records have this name for `stoppedAt`. */
  readonly pausedAt?: number;
  /** The operation that has stopped it. It counts only with `pausedAt`. */
  readonly stoppedFor?: Cause;
  /** Only present if a deploy has removed it, and it serves until one succeeds: the stack that has had it. */
  readonly outgoingFrom?: Owner;
  /** The routes of such a service, which no deploy sends again. They are encrypted with the router's secret, in base64. */
  readonly routes?: string;
  /** Only in a record whose name begins with `HISTORY_PREFIX`. That has nothing else. */
  readonly history?: History;
  /** Only in a record whose name begins with `RULES_PREFIX`. That has nothing else. */
  readonly trafficRules?: readonly TrafficRule[];
  /** Only in a record whose name begins with `MANIFEST_PREFIX`. That has nothing else. */
  readonly manifest?: Manifest;
  readonly service?: {
    /** By the names of their replicas. */
    readonly completions: Readonly<Record<string, Completion | undefined>>;
    readonly scale?: Scale;
    readonly hasServed?: boolean;
  };
  readonly job?: {
    /** The time from which its schedule counts, in seconds since 1970. */
    readonly declaredAt: number;
    /** The time of the last requested run, as in the id of a task, or 0. */
    readonly asked: number;
    /** The hashes that its definition had before it moved. */
    readonly former?: readonly string[];
    /** The lines of its record. */
    readonly runs: string;
  };
}

/** One run of a task: the ids of the task, its framework and its agent. */
export interface Run {
  readonly task: string;
  readonly framework: string;
  readonly agent: string;
}

/** The last run of a definition that has exited with 0 by itself, or after whose failure the restart policy allows no more. */
export interface Completion extends Run {
  /** Whether the replica has completed. False if it must run all the same, as after `restart`. */
  readonly holds: boolean;
  /** Why the replica stays down, if that run has failed. `holds` is false then. */
  readonly failure?: string;
  /** Grows with each change. Masters take the highest from each other, so no clock decides. */
  readonly serial: number;
}
