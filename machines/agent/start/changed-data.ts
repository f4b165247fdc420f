/** Tells the data in a volume from the files that any start of a program may write. */

const OUR_RECORDS = /^\.(?:filled|image-files|group-only|cdktf-mesos.*)$/;

/** Logs, locks and sockets, and our own records. A name of digits with `.log` is data: LevelDB and Kafka keep theirs so. */
const NO_DATA = [
  /^(?!\d+\.log$).+\.(?:log|err)(?:[.-]\d[\d-]*)?(?:\.gz)?$/,
  /^LOG(?:\.old(?:\.\d+)?)?$/,
  /^(?:.*[.-])?(?:lock|lck|pid|sock)$/i,
  // SQLite's index of its log
  /-shm$/,
  OUR_RECORDS,
];

export function isDataFile(name: string, bytes: number): boolean {
  // SQLite creates these when it opens a database.
  if (bytes === 0 && /-(?:wal|journal)$/.test(name)) return false;
  return !NO_DATA.some((pattern) => pattern.test(name));
}

export function isDataFolder(name: string): boolean {
  return !OUR_RECORDS.test(name);
}
