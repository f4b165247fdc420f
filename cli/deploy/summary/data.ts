import { isMaster } from "../../../client/cluster/machines/outdated";
import { type Change, isDeleted } from "./changes";
import { isWiped, type Machine } from "./machines";
import { nameList } from "./name-list";
import type { ServiceChange } from "./services";
import { changing, type DataAction, type Item } from "./summary";
import type { Volume } from "./volumes";

type DataItem = Item<DataAction>;

/** Resources that hold data, with a noun for each: those that the library creates, and the common ones of AWS. */
const STORES: Readonly<Record<string, string>> = {
  aws_cloudwatch_log_group: "log group",
  aws_db_instance: "database",
  aws_dynamodb_table: "table",
  aws_ebs_snapshot: "snapshot",
  aws_ebs_volume: "disk",
  aws_ecr_repository: "repository of images",
  aws_efs_file_system: "file system",
  aws_rds_cluster: "database",
  aws_s3_bucket: "bucket",
};

/** Images of well-known databases and queues, also with a suffix like `-db`. */
const DATABASE =
  /(?:^|\/)(?:cassandra|couchdb|elasticsearch|influxdb|mariadb|mongo|mysql|neo4j|opensearch|postgres|rabbitmq|redis|valkey|[\w-]+-db)(?:[:@]|$)/;

/** Volumes, and other resources with data that a plan deletes. */
export function storedData(changes: readonly Change[], volumes: readonly Volume[]): DataItem[] {
  const ofVolumes = new Set(volumes.flatMap(({ addresses }) => addresses));
  const stores = changes.filter((one) => one.type in STORES && isDeleted(one) && !ofVolumes.has(one.address));
  return [...changing(volumes), ...stores.map(storeItem)];
}

/** Whether AWS makes a snapshot of a disk or a database with these values before it deletes it. */
export function leavesSnapshot(values: Change["before"] = {}): boolean {
  return (
    values.final_snapshot === true ||
    (values.skip_final_snapshot === false && Boolean(values.final_snapshot_identifier))
  );
}

function storeItem({ name, cluster, address, type, action, before = {} }: Change): DataItem {
  const what = `${STORES[type]}; ${action === "replace" ? "replaced" : "deleted"}`;
  const item = { name, cluster, addresses: [address] };
  if (leavesSnapshot(before))
    return { ...item, action: "keep", detail: `${what}, but its data is kept as a snapshot` };
  if (before.skip_destroy === true)
    return { ...item, action: "keep", detail: `${STORES[type]}; stays in AWS` };
  return { ...item, action: "delete", detail: `${what}, and its contents are lost` };
}

/** Data in containers, which goes with their task: that of databases that restart or stop, and anything on agents that go. */
export function containerData(services: readonly ServiceChange[], machines: readonly Machine[]): DataItem[] {
  const databases = services.flatMap(({ item: { name, cluster }, ending }): DataItem[] => {
    if (ending?.volumes !== undefined || !DATABASE.test(ending?.image ?? "")) return [];
    const detail = "has no volume, so its data is lost when its task stops";
    return [{ name, cluster, action: "may-lose", detail, addresses: [] }];
  });
  const agents = machines.filter(
    (one) => (!isMaster(one) || one.runsTasks) && (isWiped(one) || one.action === "resize"),
  );
  const files = [...new Set(agents.map(({ cluster }) => cluster))].map((cluster): DataItem => {
    const names = nameList(
      agents.filter((one) => one.cluster === cluster).map(({ name, ownName = name }) => ownName),
    );
    return {
      name: "task files",
      cluster,
      action: "may-lose",
      detail: `whatever tasks on ${names} store outside volumes`,
      addresses: [],
    };
  });
  return [...databases, ...files];
}
