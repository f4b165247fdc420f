/**
 * Reads what `mesos-execute` prints.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/cli/execute.cpp
 */
import type { Update } from "./controller";

export type Status = Pick<Update, "state" | "reason" | "message" | "healthy" | "limitation">;

export const SUBSCRIBED = /^Subscribed with ID (\S+)/;
export const SUBMITTED = /^Submitted task '.*' to agent '([^']+)'/;
export const UPDATE = /^Received status update (\S+)/;
/** Its scheduler library logs this whenever it has lost the connection to the master. */
export const DISCONNECTED = /^I.* scheduler\.cpp:\d+\] Re-detecting master$/;

/**
 * libprocess warns that it cannot reach remote masters from a loopback address. That is true only of old schedulers, to which masters
 * connect. ZooKeeper's client writes a line at each delay of some milliseconds. Each takeover is an error to `mesos-execute`.
 */
const NOISE =
  /^(W.* scheduler\.cpp:\d+\] ?|\*{50}|Scheduler driver bound to loopback interface!.*|)$|:ZOO_WARN@zookeeper_interest@|ERROR event: Framework failed over/;

/** With TLS, libprocess reports its settings at each start. Its warnings and errors have another letter. */
const TLS_SETTINGS = /^I\d.* openssl\.cpp:\d+\] |^LIBPROCESS_SSL_\w+ set to true$/;

export function isNoise(line: string): boolean {
  return NOISE.test(line) || TLS_SETTINGS.test(line);
}

/** Whether a line belongs to the update that these lines begin. A message can have several lines. */
export function continuesUpdate(lines: readonly string[], line: string): boolean {
  const hasMessage = lines.some((one) => one.startsWith("  message: '"));
  const isOpen = hasMessage && !/^ {2}message: '[\s\S]*'$/m.test(lines.join("\n"));
  return !UPDATE.test(line) && (isOpen || line.startsWith("  "));
}

export function parseUpdate(lines: readonly string[]): Status {
  const text = lines.join("\n");
  const healthy = /^ {2}healthy\?: ([01])$/m.exec(text)?.[1];
  return {
    state: UPDATE.exec(text)?.[1] ?? "",
    reason: /^ {2}reason: (\S+)$/m.exec(text)?.[1],
    message: /^ {2}message: '([\s\S]*)'$/m.exec(text)?.[1],
    healthy: healthy === undefined ? undefined : healthy === "1",
    limitation: /^ {2}resource limit violation: (.*)$/m.exec(text)?.[1],
  };
}
