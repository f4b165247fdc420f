/** Decides whether the removal on another master applies to this one. No clock takes part, so a wrong one cannot remove a later deploy. */
import type { Task } from "../../runtime/model/view";
import type { Claim } from "../commands/owners";
import type { Removed } from "../model/removals";

/** This master's records of a service or job. */
export interface Own {
  readonly version?: Removed["version"];
  readonly claims: readonly Pick<Claim, "id" | "hasLeft">[];
  /** Its own last removal. */
  readonly removed?: Removed;
}

export function isMissed(other: Removed, { version, claims, removed }: Own): boolean {
  // It was installed again after that removal.
  if (removed?.version === other.version) return false;
  // The other master did not know that another stack is taking it over.
  if (claims.some(({ id, hasLeft }) => !hasLeft && !other.owners.includes(id))) return false;
  return covers(other, version);
}

export function runsRemoved(task: Pick<Task, "isRun" | "hash" | "generation">, removed: Removed): boolean {
  return covers(removed, task.isRun ? task.hash : task.generation);
}

/** A roll-back has the generation right after that of its update, which no deploy takes. */
function covers({ version: removed }: Removed, version: Own["version"]): boolean {
  return typeof removed === "number" && typeof version === "number"
    ? version <= removed + 1
    : version === removed;
}
