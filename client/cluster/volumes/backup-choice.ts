/** Tells the backups of a volume from those of earlier volumes of its name, and chooses the one to restore. */

/** The script `volume-data` stores this beside the data, and each backup has it as tags. */
export interface Identity {
  readonly id: string;
  /** The id of the volume whose data this one continues, which is its own after a restore of its own backup; or `EMPTY`. */
  readonly origin: string;
}

/** The origin of a volume that has started without a backup. */
export const EMPTY = "empty";

/** Stands for the id of any volume in backups of releases without identities. */
export const UNTAGGED = "untagged";

interface Tagged {
  readonly tags?: readonly string[];
}

/** The same tags as those of a scheduled backup. */
export function tagsOf({ id, origin }: Identity): string[] {
  return [`volume:${id}`, `origin:${origin}`];
}

/** The value of a backup's tag `KEY:VALUE`. */
export function tagValue({ tags }: Tagged, key: string): string | undefined {
  return tags?.find((tag) => tag.startsWith(`${key}:`))?.slice(key.length + 1);
}

/** The identity that a volume had at this backup. */
export function identityIn(backup: Tagged): Identity {
  const id = tagValue(backup, "volume") ?? "";
  if (!/^[0-9a-f]{16}$/.test(id)) return { id: UNTAGGED, origin: UNTAGGED };
  return { id, origin: tagValue(backup, "origin") ?? EMPTY };
}

/** The identity after a restore. Other data makes it another volume, which prunes neither the source's backups nor the replaced data's. */
export function identityAfter(backup: Tagged, current: Identity, newId: string): Identity {
  const source = identityIn(backup).id;
  if (source !== current.id && source !== current.origin) return { id: newId, origin: source };
  return current.origin === EMPTY ? { ...current, origin: source } : current;
}

/** A backup to restore. With a `doubt`, it is only a suggestion, and the user must choose. */
export interface Choice<T> {
  readonly backup: T;
  readonly doubt?: string;
}

/**
 * Chooses among the backups with a volume's name.
 *
 * @param backups the newest first
 * @param current the volume that has the name now
 */
export function defaultBackup<T extends Tagged>(
  backups: readonly T[],
  current?: Identity,
): Choice<T> | undefined {
  const choice = newestUnlessDoubtful(backups);
  if (current === undefined || current.origin === EMPTY) return choice;
  const own = backups.find((one) => belongsTo(current, one));
  const continued = backups.find((one) => identityIn(one).id === current.origin);
  const backup = own ?? (choice?.doubt === undefined ? undefined : continued);
  return backup === undefined ? choice : { backup };
}

/** Until the first deploy after an upgrade, a volume's scheduled backups still have no identity. */
function belongsTo({ id, origin }: Identity, backup: Tagged): boolean {
  const maker = identityIn(backup).id;
  return maker === id || (maker === UNTAGGED && origin === UNTAGGED);
}

function newestUnlessDoubtful<T extends Tagged>(backups: readonly T[]): Choice<T> | undefined {
  const [newest] = backups;
  if (newest === undefined) return undefined;
  const maker = identityIn(newest);
  const first = backups.map((one) => identityIn(one).id).lastIndexOf(maker.id);
  const earlier = maker.origin === EMPTY ? newestUnlessDoubtful(backups.slice(first + 1)) : undefined;
  if (earlier !== undefined) {
    return {
      backup: backups.find((one) => identityIn(one).id === identityIn(earlier.backup).id) as T,
      doubt: "the newest backup is of a volume that started empty, and may lack the data of an earlier one",
    };
  }
  // Untagged backups name no volume, so one that continues them is no rival.
  const isRival = (one: T): boolean => !belongsTo(maker, one) && !belongsTo(identityIn(one), newest);
  if (!backups.slice(0, first).some(isRival)) return { backup: newest };
  return { backup: newest, doubt: "two volumes of this name were backed up during the same period" };
}
