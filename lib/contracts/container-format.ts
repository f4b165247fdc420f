/** The names of the replicas of a Compose service. */

/** The alias `_replicas.NAME` gives the replicas of its service the names `NAME-1`, `NAME-2` and so on, and each an address that stays. */
export const REPLICAS_PREFIX = "_replicas.";

/** The `NAME` of that alias, if it is among these. */
export function containerNameIn(aliases: readonly string[]): string | undefined {
  return aliases.find((alias) => alias.startsWith(REPLICAS_PREFIX))?.slice(REPLICAS_PREFIX.length);
}
