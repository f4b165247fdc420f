import { parseJson } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import type { Decision } from "./decision";

/** The state that the launcher stores for a definition, for its next process and for reports. A reboot clears it. */
export interface TaskRecord {
  /** The last one; undefined before the first. */
  readonly decision?: Decision;
  /** Whether it waits until an update has changed another replica. */
  readonly isQueued?: boolean;
  /** The last state of the current try: one of Mesos, `NO_SECRET` or `BAD_VOLUME`. Empty before the first. */
  readonly state: string;
  /** The last states, each after its time, and below each its reason and message. */
  readonly history: readonly string[];
  /** How many of its tries the program itself has ended, unlike a lost agent, a kill or a lack of capacity. */
  readonly ownEnds?: number;
  /** The messages of `mesos-execute`, Mesos and the launcher in the last try. */
  readonly output: readonly string[];
  /** The same for the try before, until the last one has ended. */
  readonly earlier: readonly string[];
  /** How often this master has tried to start the task. */
  readonly tries: number;
  /** The quick failures in a row, and when the next try may begin, in seconds since 1970. */
  readonly failures: number;
  readonly retryAt: number;
  /** Only with Docker's restart policy: the failures of its program so far, and the last pause in seconds. */
  readonly crashes?: number;
  readonly pauseSec?: number;
  /** Why the task cannot start without a change by the user. */
  readonly refusal?: string;
  /** Whether there are no more tries, because Mesos has refused the definition, or by its restart policy. */
  readonly isGivenUp: boolean;
  /** The next phase in restarting the services that follow this task, if this master has started it. */
  readonly restarts?: Restarts;
}

/** First the task must run, then replicas that wait for capacity may start, and then the frameworks of its followers are ended. */
export interface Restarts {
  readonly stage: "starting" | "waiting" | "ending";
  readonly followers: readonly string[];
}

export const NEW_RECORD: TaskRecord = {
  state: "",
  history: [],
  output: [],
  earlier: [],
  tries: 0,
  failures: 0,
  retryAt: 0,
  isGivenUp: false,
};

export function recordFile({ paths }: Store, task: string): string {
  return `${paths.run}/records/${task}.json`;
}

export function readRecord(host: Store, task: string): TaskRecord {
  return parseJson<TaskRecord>(host.files.read(recordFile(host, task))) ?? NEW_RECORD;
}

/** The record of a task that is restarted on purpose: its last failures do not delay it. */
export function withoutFailures(record: TaskRecord): TaskRecord {
  const policy = { crashes: undefined, pauseSec: undefined };
  return { ...record, ...policy, failures: 0, retryAt: 0, refusal: undefined, isGivenUp: false };
}

export const isOwnEnd = (state: string): boolean => state === "TASK_FAILED" || state === "TASK_FINISHED";
