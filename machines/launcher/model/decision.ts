/**
 * The next action for a definition. The texts are reasons, for people.
 *
 * - `start`: launch the task
 * - `go`: it runs, and this host manages it
 * - `completed`: it has run to its end, and stays so
 * - `standby`: another host manages it
 * - `wait`: something must happen first
 */
export type Decision =
  | "start"
  | "go"
  | "completed"
  | { readonly wait: string; readonly standby?: undefined }
  | { readonly standby: string; readonly wait?: undefined };

/** Undefined unless it waits. */
export function reasonToWait(decision?: Decision): string | undefined {
  return typeof decision === "object" ? decision.wait : undefined;
}

export function isStandby(decision?: Decision): boolean {
  return typeof decision === "object" && decision.standby !== undefined;
}

export function decisionText(decision?: Decision): string {
  if (typeof decision !== "object") return decision ?? "";
  return decision.wait === undefined ? `standby ${decision.standby}` : `wait ${decision.wait}`;
}
