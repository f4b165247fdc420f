import { setTimeout as sleep } from "node:timers/promises";
import type { HealthCheck } from "../task-info";
import { checkFailure, type CheckResult } from "./health-log";

/** A task whose health is checked. */
export interface Checked {
  /** Makes one check. */
  probe(check: HealthCheck): Promise<CheckResult>;
  /** Aborted when the task ends. */
  readonly ended: AbortSignal;
  /**
   * Called after each check. `failures` is the number of failures in a row including this check; undefined if a failure does not
   * count yet.
   */
  checked(result: CheckResult, failures: number | undefined): void;
  /** Called with the task's health after each failure that counts, and when it becomes healthy. */
  found(healthy: boolean): void;
  /** Called when it has failed too often in a row. */
  gaveUp(): void;
}

/** Checks a task's health until it ends or has failed too often. */
export async function checkHealth(check: HealthCheck, task: Checked): Promise<void> {
  const number = (value: number | string | undefined, otherwise: number) => Number(value ?? otherwise);
  const graceEnd = Date.now() + number(check.grace_period_seconds, 10) * 1000;
  const allowed = number(check.consecutive_failures, 3);
  let failures = 0;
  let last: boolean | undefined;
  const pause = (seconds: number) =>
    sleep(seconds * 1000, undefined, { signal: task.ended, ref: false }).catch(() => undefined);
  await pause(number(check.delay_seconds, 15));
  while (!task.ended.aborted) {
    const result = await task.probe(check);
    if (task.ended.aborted) return;
    const healthy = checkFailure({ type: typeOf(check), ...result }) === undefined;
    const isGrace = !healthy && last === undefined && Date.now() < graceEnd;
    task.checked(result, isGrace ? undefined : failures + 1);
    if (!isGrace) {
      failures = healthy ? 0 : failures + 1;
      if (failures >= allowed) return task.gaveUp();
      if (healthy !== last || !healthy) task.found(healthy);
      last = healthy;
    }
    await pause(number(check.interval_seconds, 10));
  }
}

/** Type of a health check: HTTP, TCP or COMMAND. */
export function typeOf({ type, tcp, http }: HealthCheck): string {
  return type ?? (tcp ? "TCP" : http ? "HTTP" : "COMMAND");
}
