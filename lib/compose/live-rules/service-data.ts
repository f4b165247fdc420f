import { programMounts, volumeNameOf } from "../../workloads/image-volumes/data-record";
import type { IVolume } from "../../task/volumes/volume";
import { ComposeMount } from "../planning/compose-service-options";
import { takenPaths } from "../planning/image-volumes";
import type { PlannedMount } from "../planning/mounts";
import type { PlannedService } from "../planning/plan";
import { find, membersOf } from "../reading/tree";
import type { VariableUse } from "../reading/used-variables";
import type { DataMount, ServiceData } from "../../contracts/data-losses";
import { databaseOf } from "../../contracts/database-images";

/** The entry of a service in the `DataRecord`. */
export function serviceData(
  planned: PlannedService,
  applicationVolume: IVolume | undefined,
  variables: ReadonlyMap<string, VariableUse>,
): ServiceData {
  const { service, isJob, imageVolumes: store, image } = planned;
  const { keepImageVolumes, mounts: choices = {}, files = {} } = service.options;
  const volume = volumeNameOf(applicationVolume);
  const mounts = dataMounts(planned, volume);
  const isMounted = (path: string) => mounts.some((one) => one.path === path);
  const isDeclined = keepImageVolumes === false;
  const data: ServiceData = {
    task: service.taskName,
    isJob,
    mounts,
    store: store && { path: "", kind: "image", volume, folder: store.folder, key: store.key },
    imagePaths: isDeclined ? [] : (image?.paths ?? []).filter((path) => !store?.unkept.includes(path)),
    isUnread: !isDeclined && image?.isUnread,
    otherPaths: [...takenPaths(planned)].filter((path) => !isMounted(path)),
    declined: [...Object.keys({ ...choices, ...files }), ...(isDeclined ? [""] : [])].filter(
      (path) => !isMounted(path),
    ),
    unset: unsetVariables(planned, variables),
  };
  const postgresPath = service.options.environment?.PGDATA ?? new Map(service.variables).get("PGDATA");
  return { ...data, database: image && databaseOf({ ...image, postgresPath }, data) };
}

function dataMounts({ service, mounts }: PlannedService, volume: string): DataMount[] {
  const ofFile = mounts
    .filter(({ kind }) => kind === ComposeMount.VOLUME)
    .map((mount): DataMount => {
      const { path, source: folder, key, usualKey, isReadOnly } = mount;
      return { path, kind: kindOf(mount), volume, folder, key, usualKey, isReadOnly };
    });
  return [...ofFile, ...programMounts(service.options.volumes)];
}

function kindOf({ traits, upload }: PlannedMount): DataMount["kind"] {
  if (upload?.files[0]?.path === "") return "file";
  return traits?.is_bind ? "bind" : "volume";
}

function unsetVariables({ service }: PlannedService, variables: ReadonlyMap<string, VariableUse>): string[] {
  const isMissing = (name = "") => variables.get(name)?.state === "missing";

  return [...membersOf(find(service.tree, "environment"))]
    .filter(([name, { value, template = "" }]) =>
      value === null ? isMissing(name) : value === "" && isMissing(/\$\{?(\w+)/.exec(template)?.[1]),
    )
    .map(([name]) => name)
    .filter((name) => !service.replaces(name));
}
