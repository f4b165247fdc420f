import { withoutEscapes } from "../../../machines/protocol/escapes";
import type { ClusterEvent } from "../../../machines/protocol/requests/logs";
import { localTime } from "../../../client/terminal/past-time";
import { type ClusterMachines, machineName, withMachineNames } from "../../../client/cluster/machine-names";

export type { ClusterEvent };

/** Removes control characters from the texts of an event. They can come from tasks and registries. */
export function plainEvent(event: ClusterEvent): ClusterEvent {
  const plain = (value: unknown) =>
    typeof value === "string" ? withoutEscapes(value).replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ") : value;
  return {
    ...event,
    ...Object.fromEntries(Object.entries(event).map(([key, value]) => [key, plain(value)])),
  };
}

const PHRASES: Readonly<Record<string, string>> = {
  healthy: "is healthy",
  unhealthy: "is unhealthy",
  moving: "is moving to another agent",
  unmeasured: "lacks a measurement of its load",
  waiting: "waits to start",
  "agent-behind": "does not follow changes",
  damaged: "has a damaged file",
  leader: "is the leading master",
  "agent-lost": "does not answer the leading master",
  "agent-back": "is back",
};

/** A line for people. */
export function eventLine(event: ClusterEvent, cluster: ClusterMachines): string {
  const { time, kind, task, state, reason } = event;
  const machine = event.machine && machineName(cluster, event.machine);
  // Its reason is a whole sentence.
  if (kind === "refused") return `${localTime(time)} ${reason}`;
  if (event.release !== undefined) return releaseLine(event);
  if (kind === "scaled") return `${localTime(time)} ${task} was scaled ${reason}`;
  if (kind === "canary") return `${localTime(time)} ${task}: ${reason}`;
  const subject = task?.replace(/-\d{14}$/, "") ?? machine;
  const place = task !== undefined && machine !== undefined && kind !== "moving" ? ` on ${machine}` : "";
  const why = reason ?? (kind === "failed" ? state : undefined);
  return `${localTime(time)} ${subject} ${PHRASES[kind] ?? kind}${place}${why === undefined ? "" : `: ${withMachineNames(cluster, why)}`}`;
}

function releaseLine(event: ClusterEvent): string {
  const { time, kind, task = "the cluster", person = "the masters", commit, reason } = event;
  const version =
    commit === undefined || kind === "changed"
      ? ""
      : ` ${kind === "rolled-back" ? "to" : "from"} commit ${commit}`;
  return `${localTime(time)} ${task} was ${kind.replace("-", " ")}${version} by ${person}${reason === undefined ? "" : `: ${reason}`}`;
}
