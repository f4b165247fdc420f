/** After a failed replacement, the old master goes on, so the records that were saved on this computer become too old to trust. */
export const SAVED_RECORDS_MS = 24 * 3600 * 1000;

/** Their file, below the home folder. A new master keeps its address, and another cluster with the same name has another one. */
export function savedRecordsFile(cluster: string, firstMaster: string): string {
  return `.cdktf-mesos/hand-over/${cluster}-${firstMaster}.json`;
}
