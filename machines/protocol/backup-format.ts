/** Defines a whole backup, and the order of backups, for the command `backup` and for the job of a `VolumeBackup`. */

import { type Pin, pinToken } from "./pin-format";

/** The script `volume-data` appends this to the tar archive of a backup, once it has checked that the copy is complete and of one moment. */
export const SEAL = "cdktf-mesos: end of backup\n";

/** The tag of a backup that counts only if its archive ends with the seal. */
export const SEALED = "sealed";

/** Every tar archive consists of blocks, and GNU tar pads ours to full records. In bytes. */
const [BLOCK, RECORD] = [512, 10_240];

/** How far the clocks of two computers may differ before a date is in the future, in milliseconds. */
const SKEW_MS = 3_600_000;

/** The parts of a snapshot that these rules read. `restic snapshots --json` prints `time` and `tags`. */
export interface StoredBackup {
  readonly time: string;
  readonly tags?: readonly string[];
  /** The size of its archive, if that is known. */
  readonly bytes?: number;
}

/**
 * Whether the size of a backup proves that it is cut off. restic stores whatever it has read when the writer of its input is killed.
 *
 * Such a backup does not count, neither for a restore nor for `keep`. A size cannot prove the opposite, so a restore also checks the end.
 */
export function isCutOff({ tags, bytes }: Omit<StoredBackup, "time">): boolean {
  if (bytes === undefined) return false;
  if (tags?.includes(SEALED)) return bytes < RECORD || bytes % RECORD !== SEAL.length;
  return bytes < 2 * BLOCK || (bytes % BLOCK !== 0 && bytes % RECORD !== SEAL.length);
}

/**
 * The tags that a new backup needs besides those of its volume. They place it after the others, whatever the clocks said.
 *
 * @param existing all backups in the repository that have the path of its archive
 * @param now in milliseconds since 1970
 */
export function tagsOfNext(existing: readonly StoredBackup[], now: number): string[] {
  const last = existing.reduce((most, one) => Math.max(most, orderOf(one) ?? Date.parse(one.time)), 0);
  return [SEALED, `order:${Math.max(now, last + 1)}`];
}

/** The variable in which the launcher gives the job of a `VolumeBackup` its `imageTags`, with commas. */
export const IMAGE_TAGS_VARIABLE = "CDKTF_MESOS_IMAGE_TAGS";

/** The tags that record the digests of services and jobs in a backup. The masters' own record may be lost with the data. */
export function imageTags(pins: readonly (Pin & { readonly name: string })[]): string[] {
  return pins.flatMap(({ name, tag, digest }) =>
    digest ? `image:${name}=${pinToken({ tag, digest })}` : [],
  );
}

/** The pins in those tags, as tokens by the names of their tasks. */
export function pinsIn({ tags = [] }: Pick<StoredBackup, "tags">): Map<string, string> {
  const found = tags.map((tag) => /^image:([\w.-]+)=([\w.:]+)$/.exec(tag)).filter((match) => match !== null);
  return new Map(found.map(([, name = "", token = ""]) => [name, token]));
}

/** Whether a backup was made by a computer whose clock was ahead. @param now in milliseconds since 1970 */
export function isDatedAhead({ time }: StoredBackup, now: number): boolean {
  return Date.parse(time) > now + SKEW_MS;
}

/** Whether a backup has neither a tag `order` nor a date that can be true. @param now in milliseconds since 1970 */
export function hasUnknownOrder(backup: StoredBackup, now: number): boolean {
  return orderOf(backup) === undefined && isDatedAhead(backup, now);
}

/** Sorts backups by when they were really made. Those of unknown order come last. @param now in milliseconds since 1970 */
export function newestFirst<T extends StoredBackup>(backups: readonly T[], now: number): T[] {
  const rank = (one: T): number => orderOf(one) ?? Date.parse(one.time);
  const doubt = (one: T): number => Number(hasUnknownOrder(one, now));
  return backups.toSorted((one, other) => doubt(one) - doubt(other) || rank(other) - rank(one));
}

/**
 * The same for the backups of several repositories. An `order` in the future only places a backup within its own, so its date counts then.
 *
 * @param now in milliseconds since 1970
 */
export function newestOfAll<T extends StoredBackup>(repositories: readonly T[][], now: number): T[] {
  const dated = repositories.flatMap((backups) => {
    let made = Infinity;
    return newestFirst(backups, now).map((backup) => {
      const order = orderOf(backup) ?? Infinity;
      const own = order > now + SKEW_MS ? Date.parse(backup.time) : order;
      made = hasUnknownOrder(backup, now) ? 0 : Math.min(made, own);
      return { backup, made };
    });
  });
  return dated.sort((one, other) => other.made - one.made).map(({ backup }) => backup);
}

function orderOf({ tags }: StoredBackup): number | undefined {
  const digits = tags?.map((tag) => /^order:(\d{1,15})$/.exec(tag)?.[1]).find(Boolean);
  return digits === undefined ? undefined : Number(digits);
}
