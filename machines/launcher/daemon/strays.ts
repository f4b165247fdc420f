/** Decides which tasks have come back after their service or job was removed. */
import type { Periods } from "../../runtime/model/periods";
import type { Task } from "../../runtime/model/view";
import type { Removals } from "../model/removals";

export interface StrayFacts {
  readonly removals: Removals;
  /** Whether this host now has a service or a job of that name. */
  kindOf(name: string): "service" | "job" | undefined;
  /** Time since a framework lost its connection, or 0 if it has one. */
  aloneSec(framework: string): number;
  readonly leads: boolean;
  readonly periods: Periods;
}

/** Any launcher ends such a task, as the leader may be a new master that knows nothing of the removal. */
export function isStray(task: Task, { removals, kindOf, aloneSec, leads, periods }: StrayFacts): boolean {
  const isRemoved = task.generation <= (removals.get(task.service) ?? 0);
  // Only our tasks have the hash of a definition.
  if (!isRemoved || !task.isLive || task.hash === "-") return false;
  const kind = kindOf(task.service);
  // A new service replaces all earlier tasks of its name. A new job would wait for ever for those of a service.
  if (kind !== undefined) return kind === "job" && leads && !task.isRun;
  // This host may have missed a deploy that has declared it again. Another launcher has then taken it over by now.
  return aloneSec(task.framework) >= 2 * periods.ORPHAN_SEC;
}
