import { posix } from "node:path";
import { ComposeMount } from "../compose/planning/compose-service-options";
import { type PlannedMount, tmpfsOf } from "../compose/planning/mounts";
import type { ComposeService } from "../compose/planning/service";
import { own } from "../compose/reading/tree";

/** Where the images of well-known databases keep their data. */
const DATABASE_FOLDERS: Readonly<Record<string, string>> = {
  postgres: "/var/lib/postgresql/data, or from version 18 at /var/lib/postgresql",
  mysql: "/var/lib/mysql",
  mariadb: "/var/lib/mysql",
  mongo: "/data/db",
};

/** Warns of a database without a volume. Docker would give it one, because its image declares `VOLUME`. */
export function reportLostData(service: ComposeService, mounts: readonly PlannedMount[]): void {
  const { keys, options } = service;
  const name = posix.basename((options.image ?? keys.image ?? "").replace(/@.*/, "")).replace(/:.*/, "");
  const folder = own(DATABASE_FOLDERS, name);
  // With another program, the image is only a client.
  const program = (options.command ?? keys.entrypoint ?? options.args ?? keys.command)?.[0] ?? "-";
  if (folder === undefined || !/^(?:-|(?:postgres|mysqld|mariadbd|mongod)$)/.test(program)) return;
  const hasPlace =
    mounts.some(({ kind }) => kind === ComposeMount.VOLUME) ||
    [options.volumes, options.tmpfs, tmpfsOf(service)].some((list) => list?.length);
  if (!hasPlace)
    service.report(
      "warning",
      [],
      `it has no volume, so it loses its data at each restart; mount one at ${folder}`,
    );
}
