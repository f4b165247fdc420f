/** Describes backups for people. */
import { isCutOff, isDatedAhead } from "../../../machines/protocol/backup-format";
import { ageText, localTime } from "../../terminal/past-time";
import { printable, textTable } from "../../terminal/text";
import { EMPTY, type Identity, identityIn, tagValue, UNTAGGED } from "./backup-choice";
import type { Backup } from "./restic";

/** One line with the id, the age, the size and the origin of a backup. */
export function describeBackup(backup: Backup): string {
  const name = `${backup.hostname}${backup.paths.join().replace(/\.tar$/, "")}`;
  // At the end of a sentence, "started empty" would read as if the restored volume were empty.
  const origin = identityIn(backup).id === UNTAGGED ? "" : `, from ${originOf(backup, undefined, "")}`;
  return printable(
    `${backup.short_id} of ${name}, made ${describeTime(backup.time)}, ${sizeOf(backup)}${origin}`,
  );
}

/** A local time with its age. */
export function describeTime(time: string, now = Date.now()): string {
  return `${minuteOf(time)} (${isDatedAhead({ time }, now) ? "a date in the future" : `${ageOf(time, now)} ago`})`;
}

/** A table of backups, with a star at the chosen one. */
export function backupTable(backups: readonly Backup[], current?: Identity, chosen?: Backup): string[] {
  const rows = backups.map((one) => [
    `${one.short_id}${one === chosen ? " *" : ""}`,
    ...[minuteOf(one.time), ageOf(one.time, Date.now()), sizeOf(one)],
    ...[one.hostname, tagValue(one, "scheduled") ?? "hand", originOf(one, current)].map(printable),
  ]);
  return textTable(["backup", "made", "age", "size", "cluster", "by", "origin"], rows);
}

function originOf(backup: Backup, current?: Identity, ifEmpty = ", started empty"): string {
  const { id, origin } = identityIn(backup);
  const nameOf = (one: string): string => (one === current?.id ? "this volume" : `volume ${one.slice(0, 6)}`);
  if (id === UNTAGGED) return "not recorded";
  if (origin === id) return nameOf(id);
  if (origin === EMPTY) return `${nameOf(id)}${ifEmpty}`;
  return `${nameOf(id)}, continues ${origin === UNTAGGED ? "a volume without an id" : nameOf(origin)}`;
}

function minuteOf(time: string): string {
  return localTime(Date.parse(time) / 1000)
    .slice(0, -":00".length)
    .replace("T", " ");
}

function ageOf(time: string, now: number): string {
  return isDatedAhead({ time }, now) ? "unknown" : ageText((now - Date.parse(time)) / 1000);
}

function sizeOf({ bytes, tags }: Backup): string {
  if (isCutOff({ bytes, tags })) return "cut off";
  if (!bytes) return "size unknown";
  if (bytes < 2 ** 20) return `${Math.ceil(bytes / 2 ** 10)} KiB`;
  return bytes < 2 ** 30 ? `${(bytes / 2 ** 20).toFixed(1)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}
