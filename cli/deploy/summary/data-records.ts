/** The records of data in a plan, which `lib/workloads/image-volumes/data-record.ts` declares. */
import { type CopyPolicy, recordedPolicy } from "../../../lib/contracts/copy-policy";
import {
  mountMoves,
  mountsOf,
  moveText,
  dataFolderName,
  overlaps,
  recordedServices,
} from "../../../lib/contracts/data-losses";
import { COMMAND } from "../../../client/terminal/print";
import type { DataRecords } from "../../../client/cluster/data-guard";
import { oldFormats, type StoredRecord } from "../../../client/cluster/old-formats";
import { type Change, isSame } from "./changes";
import type { Summary } from "./summary";

/** The records that exist after a plan, as far as the state knows them. */
export function dataRecordsOf(changes: readonly Change[]): (DataRecords & { readonly cluster?: string })[] {
  const stored = ({ address, planned: { change } }: Change): StoredRecord => ({
    address,
    input: change.before?.input,
    trigger: change.before?.triggers_replace,
  });
  return changes.flatMap((record) => {
    const after = recordedServices(record.after?.input);
    if (after.length === 0) return [];
    const earlier = oldFormats().formerServices(stored(record), changes.map(stored));
    return { cluster: record.cluster, before: recordedServices(record.before?.input), after, earlier };
  });
}

/** The folders that a service gets at another path. */
export function movedFolders(changes: readonly Change[]): Summary["data"] {
  return dataRecordsOf(changes).flatMap(({ cluster, before, after }) =>
    mountMoves(before, after).map((move) => ({
      name: dataFolderName(move.is),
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
    return [...new Set(left.map(dataFolderName))].map((name) => ({
      name,
      cluster,
      action: "keep",
      detail,
      addresses: [],
    }));
  });
}

/** The changes of who may get a copy of the data, and of the jobs that run on it. */
export function policyItems(changes: readonly Change[]): Summary["access"] {
  return changes.flatMap(({ cluster, before, after }) => {
    const [old, now] = [recordedPolicy(before?.input), recordedPolicy(after?.input)];
    if (!after || isSame(old, now)) return [];
    const jobs = isSame(old?.jobs ?? [], now?.jobs ?? []) ? "" : `; jobs from now on: ${jobsText(now)}`;
    const detail = `may go to ${receiversText(now)}${jobs}`;
    return { name: "copies of this stack's data", cluster, action: "change", detail, addresses: [] } as const;
  });
}

/** Like `staging, pr-*, production of blog-aws`. */
export function receiversText({ environments = [], clusters = [] }: Partial<CopyPolicy> = {}): string {
  return [...environments, ...clusters.map((name) => `production of ${name}`)].join(", ") || "nobody";
}

function jobsText({ jobs = [] }: Partial<CopyPolicy> = {}): string {
  return jobs.map(({ task, sql }) => `${sql ? "SQL" : "a command"} in ${task}`).join(", ") || "none";
}
