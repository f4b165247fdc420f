/** Operations: the work of commands and deploys that must not overlap. */

/** `job` is the run of a job for which a command or a deploy waits, and `run` is a one-off container of a service. */
export type OperationKind =
  | "deploy"
  | "scale"
  | "restart"
  | "rollback"
  | "start"
  | "run"
  | "job"
  | "backup"
  | "deletion"
  | "restore"
  | "recovery"
  | "move"
  | "change of passwords";

/** An operation as messages name it. */
export interface Cause {
  readonly kind: OperationKind;
  readonly person?: string;
}

/** An operation, with all that decides whether it conflicts with another. */
export interface Operation extends Cause {
  /** Leases with the same id never conflict. */
  readonly id?: string;
  /** The services and jobs that it concerns. */
  readonly names?: readonly string[];
  readonly volumes?: readonly string[];
}

/** Has the id of the operation that runs Terraform, so that its provisioners do not wait for it. */
export const OPERATION_VARIABLE = "CDKTF_MESOS_OPERATION";

/** The request by which a command holds a lease. */
export interface OperationRequests {
  /**
   * Holds a lease until it is cancelled. The lease also covers the services and jobs that mount one of the volumes. It goes to all
   * masters in their order, and either waits for a conflicting operation or fails as `busy`.
   */
  "acquire-lease": { params: Operation; event: "acquired"; result: undefined };
}

/** Like `a restore of data by alice`. */
export function operationText({ kind, person }: Cause, subjects: readonly string[] = []): string {
  const of = subjects.length > 0 ? ` of ${subjects.join(", ")}` : "";
  return `a ${kind === "job" ? "run" : kind}${of}${person ? ` by ${person}` : ""}`;
}

/** Like `stopped by hand`, or `stopped for a restore by alice`. */
export function stoppedText(cause?: Cause): string {
  return cause === undefined ? "stopped by hand" : `stopped for ${operationText(cause)}`;
}

/** The remark on a service or a job that an operation has stopped. That may be running, or have been killed. */
export function stoppedRemark(name: string, cause: Cause): string {
  return `${name} is ${stoppedText(cause)}; if that was interrupted, run its command again`;
}
