import { FOLDER_FILE } from "../../../lib/contracts/file-paths";
import type { Host } from "../../runtime/system/ports";

/** The folder of the launcher on this master; undefined if it has none. */
export function installedRoot(host: {
  readonly files: Pick<Host["files"], "read">;
  readonly paths: Pick<Host["paths"], "units">;
}): string | undefined {
  return host.files.read(`${host.paths.units}/${FOLDER_FILE}`)?.trim() || undefined;
}
