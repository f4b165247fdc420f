/** Gives a database the time to load its dumps. If it were ended halfway, it would start the next time with half of its data. */
import { posix } from "node:path";
import type { PlannedMount } from "./mounts";

/** Single INSERT statements on a slow disk take this long. A limit that is too high only delays the report of a start that hangs. */
const SEC_PER_MIB = 10;
const COMPRESSION = 8;
/** Seconds are rounded to this, so that a small change of a dump changes no health check. */
const STEP_SEC = 600;
const LONGEST_SEC = 43_200;

/** The seconds that the uploads in folders like `/docker-entrypoint-initdb.d` may take to load. */
export function loadSecOf(mounts: readonly PlannedMount[]): number {
  const bytes = mounts
    .flatMap((mount) =>
      (mount.upload?.files ?? []).map(({ path, size }) => ({ path: posix.join(mount.path, path), size })),
    )
    .filter(({ path }) => /initdb|\.(?:sql|dump|bak|bson|archive)(?:\.\w+)?$/.test(path))
    .reduce(
      (sum, { path, size }) => sum + size * (/\.(?:gz|xz|zst|bz2|dump)$/.test(path) ? COMPRESSION : 1),
      0,
    );
  return Math.min(Math.round(((bytes / 2 ** 20) * SEC_PER_MIB) / STEP_SEC) * STEP_SEC, LONGEST_SEC);
}
