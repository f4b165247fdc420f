/** The records of data in a plan, which `lib/mesos/workloads/image-volumes/data-record.ts` declares. */
import {
  knownServices,
  mountMoves,
  mountsOf,
  moveText,
  nameOf,
  overlaps,
  recordedServices,
  type ServiceData,
} from "../../../lib/contracts/data-losses";
import { versionChanges, versionWarnings } from "../../../lib/contracts/database-versions";
import { COMMAND } from "../../../client/terminal/print";
import type { Change } from "./changes";
import type { Summary } from "./summary";

/** The entries of the services and jobs on one cluster. */
export interface DataRecords {
  readonly cluster?: string;
  readonly before: ServiceData[];
  readonly after: readonly ServiceData[];
  /** From `knownServices`. */
  readonly known: readonly ServiceData[];
}

/** The records that exist after a plan. */
export function dataRecordsOf(changes: readonly Change[]): DataRecords[] {
  return changes.flatMap(({ cluster, ...record }) => {
    const after = recordedServices(record.after?.input);
    if (after.length === 0) return [];
    const memory = changes.find(
      (one) => one.cluster === cluster && one.metadata.remembersData && one.planned.deposed === undefined,
    );
    const known = knownServices(record.before?.input, memory?.planned.change.before?.triggers_replace);
    return { cluster, before: recordedServices(record.before?.input), after, known };
  });
}

/** A line for each database that gets another version on its data. */
export function databaseWarnings(changes: readonly Change[]): string[] {
  return dataRecordsOf(changes).flatMap(({ before, after, known }) =>
    versionWarnings(versionChanges(before, after, known)),
  );
}

/** The folders that a service gets at another path. */
export function movedFolders(changes: readonly Change[]): Summary["data"] {
  return dataRecordsOf(changes).flatMap(({ cluster, before, after }) =>
    mountMoves(before, after).map((move) => ({
      name: nameOf(move.is),
      cluster,
      action: "keep",
      detail: moveText(move),
      addresses: [],
    })),
  );
}

/** The folders that lose their last mount, in a volume that stays in use. */
export function abandonedFolders(changes: readonly Change[]): Summary["data"] {
  const detail = `no longer mounted; stays until you delete it with npx ${COMMAND} volumes`;
  return dataRecordsOf(changes).flatMap(({ cluster, before, after }) => {
    const used = after.flatMap((one) => [...one.mounts, ...(one.store ? [one.store] : [])]);
    const left = before
      .flatMap(mountsOf)
      .filter(({ isReadOnly, volume }) => !isReadOnly && used.some((one) => one.volume === volume))
      .filter((mount) => !used.some((one) => overlaps(one, mount)));
    return [...new Set(left.map(nameOf))].map((name) => ({
      name,
      cluster,
      action: "keep",
      detail,
      addresses: [],
    }));
  });
}
