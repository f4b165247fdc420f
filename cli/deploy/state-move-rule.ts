import { isDeepStrictEqual } from "node:util";
import type { State } from "../../client/stacks/backend";

/**
 * How a state gets to a new backend:
 *
 * - `copy`: nothing is there, or an older version
 * - `keep`: the state that is there stays, because it is the same or newer, or because there is nothing to copy
 * - `conflict`: another state is there
 */
export type StateMove = "copy" | "keep" | "conflict";

/** Decides this for a state, and the one that is at the new place. */
export function stateMove(old: State, there: State | undefined): StateMove {
  const isSameLineage = there?.lineage === old.lineage;
  // an empty state that is newer records a destroy
  if (isSameLineage && there.serial > old.serial) return "keep";
  if (isEmpty(old) && !isSameLineage) return "keep";
  if (there === undefined || isEmpty(there)) return "copy";
  if (isDeepStrictEqual([old.resources, old.outputs], [there.resources, there.outputs])) return "keep";
  return isSameLineage && there.serial < old.serial ? "copy" : "conflict";
}

function isEmpty({ resources, outputs = {} }: State): boolean {
  return resources.length === 0 && Object.keys(outputs).length === 0;
}
