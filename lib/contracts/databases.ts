/** Recognizes databases by their files. These are valid only together, so those of two computers must never be mixed. */
import { lineage, parentOf } from "./upload-format";

/** Names that only the data folder of each program has. */
export const MARKERS = {
  PostgreSQL: /^PG_VERSION$/,
  "MySQL and MariaDB": /^(?:ibdata1|aria_log_control)$/,
  MongoDB: /^(?:WiredTiger|mongod\.lock)$/,
  "LevelDB and RocksDB": /^MANIFEST-\d{6,}$/,
  Redis: /\.aof\.manifest$/,
  Elasticsearch: /^node\.lock$/,
  Prometheus: /^chunks_head$/,
  InfluxDB: /^influxd\.bolt$/,
  Kafka: /^recovery-point-offset-checkpoint$/,
  RabbitMQ: /^schema\.DAT$/,
  MinIO: /^\.minio\.sys$/,
  Neo4j: /^neostore$/,
  CouchDB: /^_dbs\.couch$/,
  "SQL Server": /^master\.mdf$/,
  ClickHouse: /^preprocessed_configs$/,
};

const DATABASE_FILE = /\.(?:sqlite3?|rdb|aof|duckdb|mv\.db|mdb|bolt)$/;

/** Binary files that are valid by themselves. */
const SELF_CONTAINED =
  /\.(?:png|jpe?g|gif|webp|avif|ico|woff2?|[ot]tf|eot|pdf|mp[34]|webm|zip|t?gz|br|[jw]ar|class|so|dll|node|wasm|pyc|mo|DS_Store)$/i;

/** The kind of a file's content. */
export type Nature = "text" | "binary" | "sqlite";

/** @param start the first bytes of a file */
export function natureOf(start: Buffer): Nature {
  if (start.toString("latin1", 0, 16) === "SQLite format 3\0") return "sqlite";
  return start.includes(0) ? "binary" : "text";
}

/** Whether a file may belong to a database that is not listed here. */
export function isOpaque(path: string, nature: Nature | undefined): boolean {
  return nature === "binary" && !SELF_CONTAINED.test(path);
}

/** Whether a folder with this name in it is a database. */
export function marksDatabase(name: string): boolean {
  return Object.values(MARKERS).some((pattern) => pattern.test(name));
}

/** The database of SQLite or DuckDB whose journal would have this path. */
export function mainFileOf(path: string): string | undefined {
  return /^(.+)(?:-wal|-shm|-journal|\.wal)$/s.exec(path)?.[1];
}

/**
 * Finds the databases of an upload.
 *
 * @param natures all its paths; only files have a nature
 * @returns a function that gives the folder or main file of the database to which a path belongs
 */
export function findDatabases(
  root: string,
  natures: ReadonlyMap<string, Nature | undefined>,
): (path: string) => string | undefined {
  const markers = [...natures.keys()].filter(
    (path) => path !== root && marksDatabase(path.slice(path.lastIndexOf("/") + 1)),
  );
  const folders = new Set(markers.map(parentOf));
  const isMain = (path: string) => natures.get(path) === "sqlite" || DATABASE_FILE.test(path);
  return (path) => {
    const outermost = lineage(path)
      .filter((one) => folders.has(one))
      .pop();
    if (outermost !== undefined || natures.get(path) === undefined) return outermost;
    if (isMain(path)) return path;
    const main = mainFileOf(path) ?? "";
    return isMain(main) || main.endsWith(".db") ? main : undefined;
  };
}
