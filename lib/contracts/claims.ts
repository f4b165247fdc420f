/** The cluster's records of what belongs to each stack. They outlive the stack's Terraform state. */
import type { Kind, Owner } from "./owner";

/** A stack's claim on a service or a job. The masters keep it. */
export interface Claim extends Owner {
  readonly kind: Kind;
  /** Whether it no longer declares the task, and keeps it only until another stack takes it over. */
  readonly hasLeft?: boolean;
}

/** The folder on an agent of your own with a `VolumeClaim` for each volume of an environment that shares the cluster. */
export const VOLUME_CLAIMS = "/etc/cdktf-mesos/volume-claims";

/** A stack's claim on a volume, with the arguments that remove it. */
export interface VolumeClaim extends Omit<Owner, "id"> {
  readonly resource: string;
  readonly folder: string;
  readonly fate: string;
  /** The id of the resource that has created the volume. */
  readonly record: string;
}

/** Whether a claim is from a stack of the same name and project, with any state. */
export function isNamesake({ stack, project }: Owner, claim: Omit<Owner, "id">): boolean {
  return claim.stack === stack && project !== undefined && claim.project === project;
}

/**
 * The ids of all states that a stack has had on a cluster. A copied project has the same `projectId`, and may have a stack of the same
 * name, so a state counts only if it also has a task that the stack declares. An importer's copy may have taken over any of its tasks,
 * or all. So an importer has only its present state.
 *
 * @param claims with the names of their tasks
 */
export function statesOf(
  owner: Owner,
  claims: readonly (readonly [name: string, claim: Owner])[],
  declared: readonly string[],
): Set<string> {
  const lost = claims.filter(
    ([name, one]) => !owner.isImporter && isNamesake(owner, one) && declared.includes(name),
  );
  return new Set([owner.id, ...lost.map(([, { id }]) => id)].filter(Boolean));
}
