import { plural } from "../../../lib/contracts/plural";

/** The words of `status` that depend on who reads its output. */
export interface StatusWords {
  /** Heading of the first column. */
  readonly replica: string;
  readonly healthy: string;
  readonly unhealthy: string;
  /** The health of a replica whose first check has not succeeded yet. */
  readonly starting: string;
  /** The state of a replica that runs nowhere. `lastState` is empty if it has never run. */
  readonly notRunning: (lastState: string) => string;
  /** How the remark below the table names such a replica. */
  readonly inRemark: (name: string, lastState: string) => string;
  readonly lastLine: (healthy: number, all: number) => string;
}

/** For people. The last state is in the remark, because the table would get wider than 80 columns. */
export const TERMINAL_WORDS: StatusWords = {
  replica: "replica",
  healthy: "healthy",
  unhealthy: "unhealthy",
  starting: "starting",
  notRunning: () => "not running",
  inRemark: (name, lastState) => `${name} (${lastState ? `last state: ${lastState}` : "never started"})`,
  lastLine: (healthy, all) => `${healthy} of ${plural(all, "replica is", "replicas are")} healthy`,
};

/** For people, if a volume or a disk has a fault. Health checks may miss that, and the last line must not read as a success. */
export const FAULT_WORDS: StatusWords = {
  ...TERMINAL_WORDS,
  lastLine: (healthy, all) =>
    `${TERMINAL_WORDS.lastLine(healthy, all)}; a volume or a disk has a fault, see above`,
};

/** For a pipe or a file. Scripts of users read these words, so they must never change. */
export const SCRIPT_WORDS: StatusWords = {
  replica: "copy",
  healthy: "well",
  unhealthy: "sick",
  starting: "starts",
  notRunning: (lastState) => `not (${lastState || "never"})`,
  inRemark: (name) => name,
  lastLine: (healthy, all) => `${healthy} of ${all} are well`,
};
