/** A command has failed because a stack has no outputs yet, or its masters have no launcher. */
export class NotDeployed extends Error {}

/** A master has none of the cluster's files. The message advises `recover`. */
export class BlankMaster extends NotDeployed {}

/** For `catch` after a request for a list: a cluster without tasks has no launcher. */
export function noneWithoutLauncher(error: Error): [] {
  if (error instanceof NotDeployed) return [];
  throw error;
}
