/** The services and jobs that the masters have. The state knows nothing of rollbacks and of other stacks. */
import type { Declaration } from "../../../machines/protocol/declaration-format";

export type { Declaration };

/** The services and jobs of a cluster, by their names. */
export type Declarations = ReadonlyMap<string, Declaration>;

/** By the clusters' names. It lacks those whose masters were not queried, and has undefined if they did not respond. */
export type DeclarationsByCluster = ReadonlyMap<string | undefined, Declarations | undefined>;

/**
 * Combines the responses of all masters. One that is new, or has missed a deploy, knows less, so the newest declaration counts.
 *
 * @param responses undefined for a master that did not respond
 * @returns undefined unless at least half of them have responded
 */
export function agreed(responses: readonly (readonly Declaration[] | undefined)[]): Declarations | undefined {
  const lists = responses.filter((list) => list !== undefined);
  if (lists.length === 0 || 2 * lists.length < responses.length) return undefined;
  const all = lists
    .flat()
    .sort((one, other) => one.generation - other.generation || (one.scale?.at ?? 0) - (other.scale?.at ?? 0));
  return new Map(all.map((one) => [one.name, one]));
}
