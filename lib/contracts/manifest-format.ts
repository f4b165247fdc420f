/** The masters keep a manifest for each stack. So the guard on data knows removed tasks, those of other stacks, and those of a lost state. */
import { isNamesake } from "./claims";
import type { CopyPolicy } from "./copy-policy";
import type { ServiceData } from "./data-losses";
import type { Owner } from "./owner";

/** The beginning of the name under which a replaced master hands a manifest over. */
export const MANIFEST_PREFIX = "manifest.";

/** The form in which the masters know the name of a stack or a project. It needs no quotes. */
export function asWord(name: string): string {
  return name.replace(/[^\w.-]/g, "_");
}

/** Where the tasks of a stack keep their data. It has no secrets. */
export interface Manifest {
  readonly owner: Owner;
  /** Higher than that of each earlier manifest on its cluster, so no clock decides. */
  readonly serial: number;
  /** The last entry of each service and job that the stack has ever deployed. */
  readonly services: readonly ServiceData[];
  /** Absent if nobody may get a copy of their data. */
  readonly copies?: CopyPolicy;
}

/**
 * Whether a manifest is that of a stack, whose state may be new. That of a copied project has the same names, but other tasks.
 *
 * @param tasks those that the stack declares
 */
export function isManifestOf({ owner, services }: Manifest, stack: Owner, tasks: readonly string[]): boolean {
  const names = new Set(tasks);
  return owner.id === stack.id || (isNamesake(stack, owner) && services.some(({ task }) => names.has(task)));
}

/** The latest manifest of each stack, the oldest first. */
export function latestManifests(all: readonly Manifest[]): Manifest[] {
  const bySerial = (one: Manifest, other: Manifest): number => one.serial - other.serial;
  return [...new Map(all.toSorted(bySerial).map((one) => [one.owner.id, one])).values()].sort(bySerial);
}
