import type { Host } from "../../runtime/system/ports";

/** The unit that runs nothing, and names the launcher's folder. It is in the same place whatever the cluster's `directory` is. */
export const FOLDER_UNIT = "mesos-task@.service";

/** The folder of the launcher on this master; undefined if it has none. */
export function installedRoot(host: {
  readonly files: Pick<Host["files"], "read">;
  readonly paths: Pick<Host["paths"], "units">;
}): string | undefined {
  const unit = host.files.read(`${host.paths.units}/${FOLDER_UNIT}`) ?? "";
  return /^ExecStart=(\/.*)\/bin\/run-task /m.exec(unit)?.[1];
}
