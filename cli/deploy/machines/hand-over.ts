/** Passes the records that only masters hold to new ones: the runs of jobs, completions, stops, scales, pins, releases, blocks and maintenance. */
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { writeWhole } from "../../../client/system/write-whole";
import { HAND_OVER_FOLDER, type HandOver } from "../../../machines/protocol/hand-over-format";
import { SAVED_RECORDS_MS, savedRecordsFile } from "../../../lib/contracts/saved-records";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { mastersOf } from "../../../client/cluster/launcher";
import { onHost } from "../../../client/cluster/ssh/run";
import { COMMAND, print, progress } from "../../../client/terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";

/** Records on this computer, while no master has them. */
interface Saved {
  /** The instance ids of the masters that had them. */
  readonly masters: readonly string[];
  /** In milliseconds since 1970. A condition of the stack reads it too. */
  readonly savedAt: number;
  readonly records: readonly HandOver[];
}

const LOST =
  "no old master answers, so its records are lost: completed and stopped services start again, scales, blocks and maintenance end, and jobs wait for their " +
  "next time. Tags lose their digests; if you have pulled any, run deploy --pull afterwards";

/** Each line of its input has a name and the record. */
const RECEIVE =
  `umask 077; mkdir -p ${HAND_OVER_FOLDER}; cd ${HAND_OVER_FOLDER}; ` +
  `while read -r name record; do printf '%s\\n' "$record" >"$name"; done; sync --file-system .`;

/**
 * Saves the records of a cluster that is about to lose all its masters. They start no more runs of jobs afterwards.
 *
 * @param stop stops services for the replacement; those do not count as stopped by hand
 */
export async function saveRecords(cluster: DeployedCluster, stop?: () => Promise<void>): Promise<void> {
  const before = await fetchRecords(cluster);
  await stop?.();
  if (before?.some(({ job }) => job !== undefined))
    progress("waiting for the jobs that are running, for up to 5 minutes");
  const last = before && ((await fetchRecords(cluster, true)) ?? before);
  const earlier = readSaved(savedFile(cluster));
  if (last === undefined) return earlier === undefined ? print(LOST) : undefined;
  const stops = new Map(before?.map(({ name, pausedAt, stoppedFor }) => [name, { pausedAt, stoppedFor }]));
  // The master may be the new one of an interrupted run, which has not got them yet.
  const records = [
    ...(earlier !== undefined && hasNewMasters(cluster, earlier) ? earlier.records : []),
    ...last.map((one) => ({ ...one, pausedAt: undefined, ...stops.get(one.name) })),
  ];
  const saved: Saved = { masters: idsOf(cluster), savedAt: Date.now(), records };
  writeWhole(savedFile(cluster), JSON.stringify(saved), { mode: 0o600, flush: true });
}

/**
 * Gives the saved records to the masters, if these are new. It also finishes an interrupted run.
 *
 * @returns the names of their services and jobs
 * @throws Error if a master does not take them
 */
export async function passSavedRecords(cluster: DeployedCluster): Promise<string[]> {
  const saved = readSaved(savedFile(cluster));
  if (saved === undefined || !hasNewMasters(cluster, saved)) return [];
  const names = await sendRecords(cluster, saved.records);
  fs.rmSync(savedFile(cluster));
  return names;
}

/**
 * Gives all masters the records of those that were not replaced. These need them too, or the deploy would start what was stopped.
 *
 * @returns the names of their services and jobs
 * @throws Error if a master does not take them
 */
export async function copyRecords(cluster: DeployedCluster): Promise<string[]> {
  return sendRecords(cluster, (await fetchRecords(cluster)) ?? []);
}

/** Undefined if no master answers. It includes the records of an earlier replacement that no deploy has used yet. */
async function fetchRecords(cluster: DeployedCluster, isLast?: boolean): Promise<HandOver[] | undefined> {
  const responses = await mastersOf(cluster).each("hand-over", { isLast });
  const fetched = await Promise.all(
    responses.map(({ host, result, error }) =>
      error?.code === "no-launcher" ? sentTo(cluster, host) : result,
    ),
  );
  return fetched.some(Boolean) ? fetched.flatMap((records) => records ?? []) : undefined;
}

/** The records that a new master has received, while it has no launcher yet. Undefined if it does not answer. */
async function sentTo(cluster: DeployedCluster, host: string): Promise<HandOver[] | undefined> {
  const { status, stdout } = await onHost(
    cluster,
    host,
    `sudo sh -c 'cat ${HAND_OVER_FOLDER}/*' 2>/dev/null; true`,
  );
  return status === 0
    ? (stdout.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line) as HandOver)
    : undefined;
}

/** Of several records with one name, the last counts. */
async function sendRecords(cluster: DeployedCluster, records: readonly HandOver[]): Promise<string[]> {
  const lines = new Map(records.map((one) => [one.name, `${one.name} ${JSON.stringify(one)}\n`]));
  const input = [...lines.values()].join("");
  for (const host of lines.size === 0 ? [] : cluster.masters) {
    const { status, stderr } = await onHost(cluster, host, `sudo sh -ec ${shellWord(RECEIVE)}`, { input });
    if (status !== 0)
      throw new Error(
        `${machineName(cluster, host)} has not taken the records of the services and jobs: ${stderr}; run npx ${COMMAND} replace again`,
      );
  }
  // The name of a task has no dot, unlike that of any other record.
  return [...lines.keys()].filter((name) => !name.includes("."));
}

function idsOf({ masters, instanceIds }: DeployedCluster): string[] {
  return masters.map((host) => instanceIds.get(host) ?? host);
}

function hasNewMasters(cluster: DeployedCluster, { masters }: Saved): boolean {
  return idsOf(cluster).some((id) => !masters.includes(id));
}

function readSaved(file: string): Saved | undefined {
  const saved = exists(file) ? (JSON.parse(fs.readFileSync(file, "utf8")) as Saved) : undefined;
  return saved !== undefined && Date.now() - saved.savedAt < SAVED_RECORDS_MS ? saved : undefined;
}

function savedFile({ name = "", masters }: DeployedCluster): string {
  return path.join(os.homedir(), savedRecordsFile(name, masters[0] ?? ""));
}
