/** Compares the masters' responses with the services and jobs of a program. */
import { isTag } from "../../../machines/protocol/pin-format";
import type { Cause } from "../../../machines/protocol/requests/operations";
import { shortDigest } from "../../../client/cluster/pins";
import {
  hasCompleted,
  isHealthy,
  isStopped,
  replicaName,
  type ReplicaStatus,
} from "../../../client/cluster/replicas";
import type { MasterResponse } from "./query-masters";

/** A service or a job that the program declares. */
export interface Expected {
  readonly name: string;
  readonly isJob?: boolean;
  /** Its image, if that is from a folder and the synth knows its version. */
  readonly builtImage?: string;
  readonly startTimeoutSec?: number;
}

/** The state of a service or a job. */
export interface Finding extends Expected {
  readonly isStopped?: boolean;
  readonly stoppedFor?: Cause;
  /** The version to which `rollback` has returned it. */
  readonly rollback?: { readonly version: string; readonly isTag: boolean };
  readonly problem?: Problem;
  /** The frameworks of its tasks. A restart changes them. */
  readonly runs?: string;
}

/** Why something does not run as declared. */
export interface Problem {
  /** Only a deploy ends a problem of the kind `definition`. */
  readonly kind: "definition" | "down" | "unhealthy" | "starting";
  readonly text: string;
}

/** @param responses of masters that can say what runs. One may have missed a deploy, so the newest declaration counts */
export function findingOf(expected: Expected, responses: readonly MasterResponse[]): Finding {
  const { name, isJob, builtImage } = expected;
  const declared = ({ declarations }: MasterResponse) => declarations?.find((one) => one.name === name);
  const [known] = responses
    .map((response) => ({ ...response, declaration: declared(response) }))
    .sort((one, other) => (other.declaration?.generation ?? 0) - (one.declaration?.generation ?? 0));
  const { declaration, declarations, pins } = known ?? {};
  const replicas = known?.replicas?.filter(({ service }) => service === name) ?? [];
  const wrong = (text: string): Finding => ({ ...expected, problem: { kind: "definition", text } });
  if (isJob ? declarations !== undefined && declaration === undefined : replicas.length === 0)
    return wrong("the masters do not have it");
  if (declaration?.isStopped ?? replicas.some(isStopped))
    return { ...expected, isStopped: true, stoppedFor: declaration?.stoppedFor };

  const image = declaration?.image ?? "";
  const deployed = declaration?.spec?.image ?? "";
  if (builtImage !== undefined && deployed !== "" && deployed !== builtImage)
    return wrong(`the masters have version ${versionOf(deployed)} instead of ${versionOf(builtImage)}`);
  if (declaration?.isUndone) return wrong("a failed deploy of its application has rolled it back");
  // A pull also gives a tag a digest, but no version is newer than that one.
  const history = pins?.find((pin) => pin.name === name)?.versions ?? [];
  const isRolledBack = isTag(deployed)
    ? history.findIndex((one) => one.image === image) > 0
    : image !== deployed;
  const problems = replicas.filter((replica) => !isHealthy(replica)).map(problemOf);
  return {
    ...expected,
    rollback: isRolledBack ? { version: versionOf(image), isTag: isTag(deployed) } : undefined,
    problem: problems.find(({ kind }) => kind !== "starting") ?? problems[0],
    runs: [...new Set(replicas.flatMap(({ mesos }) => mesos.map(({ framework }) => framework)))]
      .sort()
      .join(),
  };
}

function versionOf(image: string): string {
  const [tag = "", digest] = image.split("@");
  return digest === undefined ? tag.replace(/.*:/, "") : shortDigest(digest);
}

function problemOf(replica: ReplicaStatus): Problem {
  const { mesos, why } = replica;
  const down = (text: string): Problem => ({ kind: "down", text: `${replicaName(replica)} ${text}` });
  const task = mesos.find(({ declared }) => declared !== false);
  if (hasCompleted(replica)) return down("has exited with 0, and serves no requests");
  if (mesos.length === 0) return down(why ? `is not running: ${why}` : "is not running");
  if (task === undefined) return down("still runs another version");
  if (task.reachable === false) return down(`is on ${task.agent}, which does not answer`);
  if (task.healthy === false) return { ...down("is unhealthy"), kind: "unhealthy" };
  return { kind: "starting", text: `${replicaName(replica)} is still starting` };
}
