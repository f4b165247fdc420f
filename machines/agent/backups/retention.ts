import { isCutOff, newestFirst, type StoredBackup } from "../../protocol/backup-format";

/**
 * The backups of one job and one volume that are to be deleted: those that are cut off, and all but the newest whole ones. One whose size
 * is unknown neither counts nor goes.
 *
 * @param now in milliseconds since 1970
 */
export function expired<T extends StoredBackup>(own: readonly T[], retainCount: number, now: number): T[] {
  const whole = own.filter((one) => one.bytes !== undefined && !isCutOff(one));
  return [...own.filter(isCutOff), ...newestFirst(whole, now).slice(retainCount)];
}
