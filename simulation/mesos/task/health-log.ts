import { STATUS_CODES } from "node:http";
import { logLine } from "../log-line";

/** The result of one health check. */
export interface CheckResult {
  /** Status of the HTTP answer, or exit code of the command. */
  readonly returned?: number;
  /** Why it is a failure, where that does not follow from `returned`. */
  readonly error?: string;
  /** The output of the command. */
  readonly output?: string;
}

/** A finished health check. */
export interface LoggedCheck extends CheckResult {
  /** Type of the check: HTTP, TCP or COMMAND. */
  readonly type: string;
  /** Id of the task. */
  readonly task: string;
  /** Process id of the executor. */
  readonly pid: number;
  /** Consecutive failures, including this one; undefined while failures do not count yet. */
  readonly failures?: number;
}

/** Reason why a check failed; undefined if it passed. */
export function checkFailure({ type, returned, error }: Pick<LoggedCheck, "type" | "returned" | "error">) {
  if (error !== undefined || returned === undefined) return error;
  // Mesos takes the exit code for a signal. This only knows the name that it gives to the usual one.
  const ending = returned === 1 ? "terminated with signal Hangup" : `exited with status ${returned}`;
  if (type !== "HTTP") return returned === 0 ? undefined : `Command ${ending}`;
  const isOk = returned >= 200 && returned < 400;
  return isOk ? undefined : `Unexpected HTTP response code: ${returned} ${STATUS_CODES[returned] ?? ""}`;
}

/**
 * Lines about a health check that Mesos' executor writes to the task's own standard error. Checks that pass also get a
 * line, except for TCP.
 *
 * @see https://github.com/apache/mesos/blob/master/src/checks/checker_process.cpp
 * @see https://github.com/apache/mesos/blob/master/src/checks/health_checker.cpp
 */
export function healthLog(check: LoggedCheck, at = new Date()): string {
  const { type, task, pid, returned, failures, output = "" } = check;
  const name = `${type} health check for task '${task}'`;
  const failure = checkFailure(check);
  const lines = [
    ...(returned === undefined
      ? []
      : [logLine("I", at, pid, "checker_process.cpp:1154", `${name} returned: ${returned}`)]),
    ...(failure === undefined
      ? []
      : [
          logLine("W", at, pid, "health_checker.cpp:283", `${name} failed: ${failure}`),
          failures === undefined
            ? logLine(
                "I",
                at,
                pid,
                "health_checker.cpp:299",
                `Ignoring failure of ${name}: still in grace period`,
              )
            : logLine(
                "W",
                at,
                pid,
                "health_checker.cpp:305",
                `${name} failed ${failures} times consecutively`,
              ),
        ]),
  ];
  return output + lines.map((line) => `${line}\n`).join("");
}
