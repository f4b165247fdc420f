/** Chooses the digests for the tags of a cluster whose masters are lost: those that its restored backups name. */
import { pinsIn, type StoredBackup } from "../../../machines/protocol/backup-format";

/** A backup that a recovery has chosen. */
export interface Restored extends Pick<StoredBackup, "time" | "tags"> {
  readonly volume: string;
  /** The services and jobs that mount the volume. */
  readonly users: readonly string[];
}

/**
 * A task gets the digest from the newest backup of a volume that it mounts, or else from the newest of all.
 *
 * @param chosen in the order of their choice; a later one replaces an earlier one of its volume
 * @param pinned the tasks whose digests the masters know
 * @returns the token of a pin for each task
 */
export function restoredPins(chosen: readonly Restored[], pinned: readonly string[]): Map<string, string[]> {
  const backups = [...new Map(chosen.map((one) => [one.volume, one])).values()];
  const all = backups
    .flatMap((backup) => [...pinsIn(backup)].map(([name, word]) => ({ name, word, backup })))
    .filter(({ name }) => !pinned.includes(name));
  const mounts = ({ name, backup }: (typeof all)[number]) => Number(backup.users.includes(name));
  all.sort((a, b) => mounts(a) - mounts(b) || Date.parse(a.backup.time) - Date.parse(b.backup.time));
  return new Map(all.map(({ name, word }) => [name, [word]]));
}
